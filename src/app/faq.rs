//! What can be asked with `f`: what happens now, what is so here, what can happen from here, and what people ask about Paxos.

use std::sync::Arc;

use crate::checker::Goal;
use crate::lesson::{LinkedCodeLine, linked_pseudocode};
use crate::narration::{ViewOptions, join_with_and};
use crate::protocol::{PValue, ProcessId};
use crate::sim::{Action, Envelope};
use crate::syntax::{Lesson as File, SourceLine};
use crate::timeline::RunTree;

use super::faq_search::{FaqDocument, FaqIndex};
use super::leader_change::{elections, is_leading, leader_in_charge};
use super::reachability::{extra_goals, suggested_goals as from_here};
use super::shortcuts::Shortcut;
use super::{Layer, LayerMsg, LessonScreen, Picker, PickerEntry, SearchScreen, Transition};

/// The run that the questions are about.
pub(super) struct FaqContext {
    pub run: RunTree,
    pub view: ViewOptions,
    /// Whether a search may look ahead: in a task it would find the solution.
    pub search_allowed: bool,
    /// Whether a page waits for an answer: then nothing says what is chosen.
    pub is_quiz_pending: bool,
    /// What can happen now.
    pub shortcuts: Vec<Shortcut>,
}

/// A question with its answer beside it, and other words that find it.
struct FaqEntry {
    picker_entry: PickerEntry,
    keywords: String,
    /// Whether the run that one sees answers it.
    is_about_current_run: bool,
}

/// Nobody reads on further: one more letter is quicker.
const MAX_RESULTS: usize = 7;

/// A line to type, and the questions that fit, the best one first. Without a word that's what classes ask on this page.
pub(super) fn faq_picker(
    here: Option<FaqContext>,
    lessons: &[Arc<File>],
    asked: &[SourceLine],
) -> Picker {
    let mut all = match here {
        Some(here) => entries_for_run(&here, lessons),
        None => lesson_page_entries(lessons),
    };
    all.sort_by_key(|question| {
        let place = asked
            .iter()
            .position(|line| line.text == question.picker_entry.label);
        place.unwrap_or(asked.len())
    });
    let findable: Vec<FaqDocument<'_>> = all.iter().map(FaqEntry::search_document).collect();
    let index = FaqIndex::new(&findable, asked.len());
    Picker::filter(move |typed| {
        let found = index.find(typed);
        let mut entries = Vec::new();
        for place in found.places.into_iter().take(MAX_RESULTS) {
            entries.push(all[place].picker_entry.clone());
        }
        let title = if found.is_sure {
            "Type a few letters of your question"
        } else {
            "No close match. Perhaps one of these"
        };
        (title.to_owned(), entries)
    })
}

/// What can be asked of a run, and then what people ask about Paxos.
fn entries_for_run(here: &FaqContext, lessons: &[Arc<File>]) -> Vec<FaqEntry> {
    let mut all = Vec::new();
    // At first there are no leaders and no slots in sight.
    if !here.view.shows_seats() {
        all.extend(leader_crash_entry(here));
        all.push(chosen_status_entry(here));
        if here.search_allowed {
            all.extend(reachability_entries(here, from_here(&here.run, &here.view)));
        }
        all.extend(what_if_entries(here));
        if here.search_allowed {
            all.extend(reachability_entries(
                here,
                extra_goals(&here.run, &here.view),
            ));
        }
    }
    all.extend(adapt_answers_to_run(lesson_page_entries(lessons), here));
    all
}

impl FaqEntry {
    fn search_document(&self) -> FaqDocument<'_> {
        FaqDocument {
            title: &self.picker_entry.label,
            phrases: &self.keywords,
            answer: &self.picker_entry.preview[0],
            is_here: self.is_about_current_run,
        }
    }
}

/// What a class asks first.
fn leader_crash_entry(here: &FaqContext) -> Option<FaqEntry> {
    let leader = leader_in_charge(here.run.world(), &here.view)?;
    let phrases = format!(
        "crash, it crashes now, the boss crashes, {}",
        crash_keywords("the leader")
    );
    shortcut_entry(
        here,
        "What if the leader fails now?",
        &leader.to_string(),
        &phrases,
    )
}

/// How people say that somebody fails.
fn crash_keywords(who: &str) -> String {
    let verbs = [
        "fails",
        "dies",
        "is dead",
        "breaks",
        "is off",
        "is gone",
        "stops",
        "disappears",
    ];
    verbs.map(|verb| format!("{who} {verb}")).join(", ")
}

/// What else a class wants to see.
fn what_if_entries(here: &FaqContext) -> Vec<FaqEntry> {
    let mut all = Vec::new();
    all.extend(shortcut_entry(
        here,
        "What if this message is lost?",
        "xx",
        "lost, message gets lost, it gets lost on the way, it is lost now, lose it, drop it",
    ));
    all.extend(shortcut_entry(
        here,
        "What if this message arrives twice?",
        "dd",
        "twice, arrives twice, same message twice, same message comes two times, duplicate message",
    ));
    all.extend(message_drop_entries(here));
    for process in here.run.world().cluster().processes() {
        // Clients never fail.
        if let ProcessId::Client(_) = process {
            continue;
        }
        let name = process.to_string();
        if !here.run.world().is_up(process) {
            let title = format!("What if {name} comes back?");
            let mut phrases =
                format!("{name} restarts, {name} is up again, {name} recovers, {name} wakes up");
            if let ProcessId::Leader(_) = process {
                phrases += ", can the old leader come back, the old leader is back";
            }
            all.extend(shortcut_entry(here, &title, &name, &phrases));
            continue;
        }
        let mut phrases = crash_keywords(&name);
        if let ProcessId::Acceptor(_) = process {
            phrases += ", an acceptor fails now, a server fails now";
        }
        all.extend(shortcut_entry(
            here,
            &format!("What if {name} fails?"),
            &name,
            &phrases,
        ));
    }
    for leader in elections(&here.run) {
        if !is_leading(here.run.world(), leader) {
            let title = format!("What if {leader} starts an election now?");
            let phrases = format!(
                "{leader} jumps in now, {leader} wants to lead, {leader} takes over, another leader jumps in now"
            );
            all.extend(shortcut_entry(
                here,
                &title,
                &format!("e{}", leader.0),
                &phrases,
            ));
        }
    }
    all
}

/// Whoever names a receiver or a sender means that message.
fn message_drop_entries(here: &FaqContext) -> Vec<FaqEntry> {
    let mut all = Vec::new();
    for act in &here.shortcuts {
        let [Action::Drop(message)] = &act.steps[..] else {
            continue;
        };
        // The one that comes next has a question already.
        if act.keys == "xx" {
            continue;
        }
        let Envelope { from, to, .. } = message;
        let title = format!("What if the message from {from} to {to} is lost?");
        let phrases = format!(
            "message to {to} lost, message to {to} never arrives, {from}'s answer is lost, {to} never hears it"
        );
        all.extend(shortcut_entry(here, &title, &act.keys, &phrases));
    }
    all
}

/// Lets happen what one types these keys for, in a run of one's own. `None` if it can't happen now.
fn shortcut_entry(here: &FaqContext, title: &str, keys: &str, phrases: &str) -> Option<FaqEntry> {
    let act = here.shortcuts.iter().find(|act| act.keys == keys)?;
    let told = format!(
        "Look: {}, and `space` shows what comes then. You can also type {keys}.",
        act.label
    );
    let steps = act.steps.clone();
    let choose = move || Transition::Close(LayerMsg::ApplyActions(steps.clone()));
    Some(FaqEntry {
        picker_entry: PickerEntry::new(title, vec![told], choose),
        keywords: phrases.to_owned(),
        is_about_current_run: true,
    })
}

/// What is chosen here, slot by slot, and the first one first.
fn chosen_votes(here: &FaqContext) -> Vec<PValue> {
    let mut votes: Vec<PValue> = here.run.deciding_votes().collect();
    votes.reverse();
    votes.sort_by_key(|vote| vote.slot);
    votes
}

/// How people ask whether something is chosen.
const CHOSEN_STATUS_KEYWORDS: &str = "is it chosen, chosen already, chosen yet, is it decided, is Ann chosen, who has won, has Bob won, \
    did Ann win, did somebody win, who is winning, is it over, is the seat gone, is the seat sold, is the seat taken, has Ann got the seat, \
    is Ann in, who gets it, does Bob have it now, who has the seat, did it work";

/// What is chosen here, at once.
fn chosen_status_entry(here: &FaqContext) -> FaqEntry {
    let votes = chosen_votes(here);
    let mut chosen = Vec::new();
    for vote in &votes {
        let command = here.view.command_name(vote.command);
        chosen.push(format!("{command} for slot {}", vote.slot));
    }
    let what = if chosen.len() == 1 { "that" } else { "each" };
    let told = if here.is_quiz_pending {
        "First answer the question on this page.".to_owned()
    } else if chosen.is_empty() {
        "No, nothing is chosen yet. No majority has accepted a command in one ballot.".to_owned()
    } else {
        format!(
            "Yes: {}. A majority has accepted {what} in one ballot.",
            join_with_and(chosen)
        )
    };
    FaqEntry {
        picker_entry: notice_entry("Is it chosen already?", told),
        keywords: CHOSEN_STATUS_KEYWORDS.to_owned(),
        is_about_current_run: true,
    }
}

/// A question that this run answers: the answer stays on the page.
fn notice_entry(title: &str, answer: String) -> PickerEntry {
    let told = vec![answer.clone()];
    PickerEntry::new(title, told, move || {
        Transition::Close(LayerMsg::Notify(answer.clone()))
    })
}

/// The question whose answer depends on the run.
const CAN_CHOSEN_CHANGE_TITLE: &str = "Can a chosen value still change?";

/// The answers to what people ask, as they are in this run: a rule may be broken.
fn adapt_answers_to_run(mut answers: Vec<FaqEntry>, here: &FaqContext) -> Vec<FaqEntry> {
    let is_safe = here.run.state().is_chosen_final();
    let votes = chosen_votes(here);
    for question in &mut answers {
        let entry = &mut question.picker_entry;
        if entry.label != CAN_CHOSEN_CHANGE_TITLE {
            if !is_safe {
                let rules = "That's so with all rules of Paxos. Here one is broken.";
                entry.preview.push(rules.to_owned());
            }
        } else if !is_safe {
            *entry = notice_entry(
                CAN_CHOSEN_CHANGE_TITLE,
                describe_agreement_risk(here, &votes),
            );
        } else if votes.is_empty() && !here.is_quiz_pending {
            let yet = "Nothing is chosen yet. Once a value is chosen, it stays.";
            entry.preview = vec![yet.to_owned()];
        }
    }
    answers
}

/// Whether a slot has got two commands where a rule of Paxos is broken, or may.
fn describe_agreement_risk(here: &FaqContext, votes: &[PValue]) -> String {
    for pair in votes.windows(2) {
        if pair[0].slot == pair[1].slot && pair[0].command != pair[1].command {
            let both = pair.iter().map(|vote| here.view.command_name(vote.command));
            return format!(
                "Not in Paxos. But a rule is broken here: slot {} has both {}.",
                pair[0].slot,
                join_with_and(both)
            );
        }
    }
    "Not in Paxos. But a rule is broken here, so a slot may get a second one.".to_owned()
}

/// What may happen from here.
fn reachability_entries(here: &FaqContext, goals: Vec<(String, Goal)>) -> Vec<FaqEntry> {
    let mut all = Vec::new();
    for (happens, goal) in goals {
        let text = format!("Can it happen that {happens}?");
        let told = "A search finds a way there from here, or says why there is none.".to_owned();
        let (run, view, question) = (here.run.clone(), here.view.clone(), happens.clone());
        let search = move || {
            let goal = Goal::clone(&goal);
            let searching = SearchScreen::new(question.clone(), goal, run.clone(), view.clone());
            Transition::Open(Layer::Search(searching))
        };
        all.push(FaqEntry {
            picker_entry: PickerEntry::new(text, vec![told], search),
            keywords: happens,
            is_about_current_run: true,
        });
    }
    all
}

/// The pages that answer what people ask.
fn lesson_page_entries(lessons: &[Arc<File>]) -> Vec<FaqEntry> {
    let mut all = Vec::new();
    for file in lessons {
        for (page, number) in file.pages.iter().zip(1..) {
            if !page.is_faq_entry() {
                continue;
            }
            let answer = if page.say.text.is_empty() {
                &page.after
            } else {
                &page.say
            };
            let told = vec![answer.text.clone()];
            all.push(FaqEntry {
                picker_entry: PickerEntry::new(&*page.title.text, told, page_opener(file, number)),
                keywords: page.found_by.text.clone(),
                is_about_current_run: false,
            });
        }
    }
    all
}

/// Opens a page of a lesson, and nothing else of it.
fn page_opener(file: &Arc<File>, page: usize) -> impl Fn() -> Transition + 'static {
    let file = Arc::clone(file);
    move || match LessonScreen::for_faq_page(&file, page) {
        Ok(lesson) => Transition::Open(Layer::Lesson(lesson)),
        Err(why) => Transition::Notify(why.to_string()),
    }
}

/// Every line of every role, as it reads under the rules of this run. Each leads to the page that shows what goes wrong without
/// it.
pub(super) fn pseudocode_picker(run: &RunTree) -> Picker {
    let lines = linked_pseudocode(&run.world().context().config);
    Picker::new(
        "The whole program",
        lines.into_iter().map(pseudocode_entry).collect(),
    )
}

fn pseudocode_entry(line: LinkedCodeLine) -> PickerEntry {
    let Some((lesson, page)) = line.linked_page() else {
        let back = "Back to what lies below.".to_owned();
        return PickerEntry::new(line.text, vec![back], || {
            Transition::Close(LayerMsg::Closed)
        });
    };
    let why = format!(
        "Without it something goes wrong: {}, page {page}.",
        lesson.title
    );
    PickerEntry::new(line.text, vec![why], page_opener(lesson, page))
}
