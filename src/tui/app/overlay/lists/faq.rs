//! The entries of the FAQ. Some are questions about the run on screen. The others are general
//! questions, each of which opens a lesson's page. Searching the FAQ also finds the legend, the
//! glossary and the lessons.

use std::sync::Arc;

use itertools::Itertools;

use crate::engine::sim::{Action, Machine};
use crate::engine::syntax::{example_reach_query, resembles_reach_query};
use crate::engine::wording::join_with_and;
use crate::lesson::built_in_lessons;
use crate::lesson::format::{Lesson, LessonText, LessonTrack, PageKind, escape_markdown};
use crate::tui::app::help::{GLOSSARY, HelpPage, LEGEND};
use crate::tui::app::input::{AppCommand, Menu};
use crate::tui::app::library::ContentLibrary;
use crate::tui::app::overlay::{Picker, PickerEntry, suggested_goals};
use crate::tui::scene::{RunView, SceneInput, Spoiler};

const CURRENT_RUN_GROUP: &str = "About this run";
const CURRENT_PAGE_GROUP: &str = "About this page";
const TOPICS_GROUP: &str = "Topics";
const SEARCH_GROUP: &str = "Model checker";
/// Maximum number of slots listed under "Is anything chosen yet?". The newest are kept.
const MAX_LISTED_SLOTS: usize = 5;

/// Returns the FAQ picker. `scene_input` describes the run on screen, if there is one. The entries
/// whose titles are in `related_titles` are listed first.
pub(crate) fn faq_picker(
    library: &ContentLibrary,
    scene_input: Option<&SceneInput<'_>>,
    related_titles: &[LessonText],
) -> Picker {
    let entries_with_topics = library.all_lessons().flat_map(faq_entries_in_lesson);
    let (related, others): (Vec<_>, Vec<_>) = entries_with_topics
        .partition(|(_, entry)| related_titles.iter().any(|title| title.as_str() == entry.label));
    let mut entries: Vec<PickerEntry> =
        related.into_iter().map(|(_, entry)| entry.with_group(CURRENT_PAGE_GROUP)).collect();
    // Entries about this run are ranked lower, because users more often ask about Paxos in general.
    let about_run = scene_input.into_iter().flat_map(current_run_question_entries);
    let searches = scene_input.into_iter().flat_map(reachability_questions);
    entries.extend(about_run.map(PickerEntry::ranked_lower));
    entries.extend(group_into_topic_folders(others));
    entries.extend(searches.map(PickerEntry::ranked_lower));
    entries.extend(reference_entries().map(|entry| entry.ranked_lower().search_only()));
    Picker::new("Type a question, or browse", entries)
        .with_entry_from_typed_text(entry_for_reach_question)
        .with_search_by_question()
}

/// If `text` begins like a `reach` question, returns an entry that passes it to the model checker.
fn entry_for_reach_question(text: &str) -> Option<PickerEntry> {
    if !resembles_reach_query(text) {
        return None;
    }
    let words = text.trim_start_matches(':').split_whitespace();
    let mut state = words.skip_while(|word| word.eq_ignore_ascii_case("reach"));
    let line = format!("reach {}", state.join(" "));
    let detail = "Enter asks the model checker whether the acceptors can get into this state.";
    Some(PickerEntry::new(line.clone(), AppCommand::AskReachQuestion(line)).with_detail(detail))
}

/// For each page with an `faq` field in `lesson`, returns its topic and its entry.
fn faq_entries_in_lesson(lesson: &Arc<Lesson>) -> impl Iterator<Item = (&str, PickerEntry)> {
    lesson.shown_pages().filter_map(|(number, page)| {
        let faq = page.faq.as_ref()?;
        let mut detail = page.say.to_string();
        if matches!(page.kind, PageKind::Demo { .. } | PageKind::Walkthrough { .. }) {
            detail.push_str("\n\nEnter shows it in a run.");
        }
        let phrasings = faq.phrasings.iter().map(LessonText::to_string);
        let command = AppCommand::OpenFaqEntry(Arc::clone(lesson), number);
        let entry = PickerEntry::new(page.title.as_str(), command)
            .with_detail(detail)
            .with_defined_terms(faq.defines.iter().map(LessonText::as_str))
            .with_keywords(faq.keywords.iter().join(" "))
            .with_phrasings(phrasings.collect());
        Some((&*faq.topic, entry))
    })
}

/// Returns entries for the legend, the glossary and the built-in lessons. Lessons from a lecturer's
/// files are left out, because only their `faq` pages are meant to be read out of order.
fn reference_entries() -> impl Iterator<Item = PickerEntry> {
    let is_for_students =
        |lesson: &&Arc<Lesson>| lesson.track.is_some_and(|track| track != LessonTrack::Lecture);
    let lessons = built_in_lessons().iter().filter(is_for_students);
    let legend =
        LEGEND.iter().map(|(symbol, meaning)| help_entry(HelpPage::Legend, symbol, meaning));
    let glossary = GLOSSARY.iter().map(|(terms, meaning)| {
        help_entry(HelpPage::Glossary, terms, meaning).with_defined_terms(terms.split(", "))
    });
    legend.chain(glossary).chain(lessons.flat_map(lesson_entries))
}

fn help_entry(page: HelpPage, subject: &str, meaning: &str) -> PickerEntry {
    PickerEntry::new(format!("{page}: {subject}"), AppCommand::OpenHelp(page))
        .with_detail(escape_markdown(meaning))
}

/// Returns an entry for `lesson`, and one for each of its pages. Questions, tasks and pages without
/// text are skipped.
fn lesson_entries(lesson: &Arc<Lesson>) -> Vec<PickerEntry> {
    let open = |number| AppCommand::OpenFaqEntry(Arc::clone(lesson), number);
    let Lesson { title, about, .. } = &**lesson;
    let detail =
        format!("{about}\n\nEnter shows its first page. The home screen has the whole lesson.");
    let mut entries =
        vec![PickerEntry::new(format!("Lesson: {title}"), open(1)).with_detail(detail)];
    for (page, number) in lesson.pages.iter().zip(1..) {
        if page.question().is_none() && page.task().is_none() && !page.say.is_empty() {
            let detail = format!("{}\n\nFrom \"{}\".", page.say, escape_markdown(title));
            let entry = PickerEntry::new(format!("Page: {}", page.title), open(number));
            entries.push(entry.with_detail(detail));
        }
    }
    entries
}

/// Returns a folder for each topic, in order of first appearance, each followed by its questions.
fn group_into_topic_folders(mut entries_with_topics: Vec<(&str, PickerEntry)>) -> Vec<PickerEntry> {
    let mut entries = Vec::new();
    while let Some(&(topic, _)) = entries_with_topics.first() {
        let questions: Vec<PickerEntry> = entries_with_topics
            .extract_if(.., |(other, _)| *other == topic)
            .map(|(_, entry)| entry.in_folder(topic).with_group(TOPICS_GROUP))
            .collect();
        let preview: String = questions
            .iter()
            .map(|question| format!("- {}\n", escape_markdown(&question.label)))
            .collect();
        let folder = PickerEntry::new_folder(topic)
            .with_group(TOPICS_GROUP)
            .with_status(questions.len().to_string())
            .with_detail(preview);
        entries.push(folder);
        entries.extend(questions);
    }
    entries
}

fn current_run_question_entries(scene_input: &SceneInput<'_>) -> Vec<PickerEntry> {
    let try_it_entry = |question: &str, keywords: &str, command| {
        PickerEntry::new(question, command)
            .with_detail("Enter tries it on this run. Space then shows what happens next.")
            .with_keywords(keywords)
    };
    let mut entries = Vec::new();
    let world = scene_input.run.world();
    let shown = world.cluster().leaders().filter(|&id| scene_input.view.shows_process(id.into()));
    if let Some(leader) = world.current_leader_among(shown) {
        let crash = Action::Crash(Machine::hosting(leader.id.into(), world.cluster())).into();
        let preempt = AppCommand::Preempt(leader.id);
        entries.push(try_it_entry("What if the leader crashes now?", "fails dies failover", crash));
        entries.push(try_it_entry(
            "What if the leader is preempted now?",
            "rival election takeover",
            preempt,
        ));
    }
    if let Some(Action::Deliver(envelope)) = scene_input.next_action {
        entries.push(try_it_entry(
            "What if this message is dropped?",
            "lost loss",
            Action::Drop(envelope.clone()).into(),
        ));
        entries.push(try_it_entry(
            "What if this message is duplicated?",
            "twice",
            Action::Duplicate(envelope.clone()).into(),
        ));
    }
    let question = "Is anything chosen yet?";
    let chosen_commands = describe_chosen_commands(scene_input);
    entries.push(
        PickerEntry::new(question, AppCommand::Notify(format!("{question} {chosen_commands}")))
            .with_detail(escape_markdown(&chosen_commands))
            .with_keywords("decided already"),
    );
    entries.push(
        PickerEntry::new("What is the pseudocode of each role?", Menu::Pseudocode.into())
            .with_detail("Enter lists the pseudocode. Open any line to see why it is needed.")
            .with_keywords("code listing algorithm"),
    );
    entries.into_iter().map(|entry| entry.with_group(CURRENT_RUN_GROUP)).collect()
}

fn describe_chosen_commands(scene_input: &SceneInput<'_>) -> String {
    let must_withhold_answer = RunView::new(scene_input).spoiler == Some(Spoiler::Answer);
    if must_withhold_answer {
        return "Answer the question on this page first.".to_owned();
    }
    let votes = scene_input.run.get_or_replay().quorum_completing_votes().take(MAX_LISTED_SLOTS);
    let mut chosen: Vec<String> = votes
        .map(|vote| {
            format!("{} for slot {}", scene_input.view.command_name(vote.command), vote.slot)
        })
        .collect();
    chosen.reverse();
    match chosen.len() {
        0 => "Not yet: no quorum has accepted a command in one ballot.".to_owned(),
        MAX_LISTED_SLOTS => format!("Yes, most recently {}.", join_with_and(chosen)),
        _ => format!("Yes: {}.", join_with_and(chosen)),
    }
}

/// Returns the reachability questions, unless a search would give away the answer to a task or
/// quiz.
fn reachability_questions(scene_input: &SceneInput<'_>) -> Vec<PickerEntry> {
    if RunView::new(scene_input).spoiler.is_some() {
        return Vec::new();
    }
    let entries = suggested_goals(scene_input.run.get_or_replay(), scene_input.view)
        .into_iter()
        .map(|goal| {
            PickerEntry::new(format!("Can it happen that {}?", goal.text), AppCommand::Search(goal))
                .with_group(SEARCH_GROUP)
                .with_detail(
                    "Enter searches for a way to make this happen, starting from the current step.",
                )
        });
    let example = example_reach_query(scene_input.run.world().cluster());
    let own_question = PickerEntry::new(format!("Type: {example}"), Menu::Reach.into())
        .with_group(SEARCH_GROUP)
        .with_keywords("acceptors state possible exam happen")
        .with_phrasings(vec!["Can this happen?".to_owned()])
        .with_detail(
            "Can the acceptors be in this state? The example lists each acceptor with the ballot \
             and command of its highest pvalue for the first slot.\n\nEnter lets you type your own \
             question.",
        );
    entries.chain([own_question]).collect()
}
