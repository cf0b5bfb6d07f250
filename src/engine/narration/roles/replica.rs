//! A replica's steps, as sentences and as pseudocode (Figure 1 of the paper).

use itertools::Itertools;

use crate::engine::narration::ViewOptions;
use crate::engine::narration::description::{
    StepDescription, describe_reply_to_learn, first_fitting_narration, first_fitting_summary,
    join_effect_and_cause,
};
use crate::engine::narration::listing::{PseudocodeTrace, header, line, listing};
use crate::engine::narration::phrases::slot_list;
use crate::engine::protocol::{
    CommandId, Configuration, HandlerBranch, OnDuplicateRequest, ProtocolOptions, Replica,
    ReplicaBranch, ReplicaId, Slot,
};
use crate::engine::sim::Step;
use crate::engine::wording::{comma_separated, format_count};

pub(crate) fn describe_replica_step(
    view: &ViewOptions,
    step: &Step,
    id: ReplicaId,
) -> StepDescription {
    let narrator = ReplicaStepNarrator::new(view, step, id);
    let branches = || replica_branches(step);
    // If a decision installs a new configuration, the narration is about that configuration.
    let reconfigurations =
        branches().filter(|branch| matches!(branch, ReplicaBranch::Reconfigure { .. }));
    let description =
        reconfigurations.chain(branches()).find_map(|branch| narrator.describe_branch(branch));
    description.unwrap_or_else(|| StepDescription::for_ignored_message(id))
}

fn replica_branches(step: &Step) -> impl Iterator<Item = ReplicaBranch> {
    step.handler_branches().filter_map(|branch| match *branch {
        HandlerBranch::Replica(branch) => Some(branch),
        _ => None,
    })
}

fn last_slot(proposals: &[(Slot, CommandId)]) -> Option<Slot> {
    proposals.last().map(|&(slot, _)| slot)
}

struct ReplicaStepNarrator<'a> {
    view: &'a ViewOptions,
    step: &'a Step,
    id: ReplicaId,
    proposed: Vec<(Slot, CommandId)>,
    performed: Vec<(Slot, CommandId)>,
    /// The proposals whose slots have gone to other commands.
    displaced: Vec<(Slot, CommandId)>,
    after: &'a Replica,
}

impl<'a> ReplicaStepNarrator<'a> {
    fn new(view: &'a ViewOptions, step: &'a Step, id: ReplicaId) -> Self {
        let (mut proposed, mut performed, mut displaced) = (Vec::new(), Vec::new(), Vec::new());
        for branch in replica_branches(step) {
            match branch {
                ReplicaBranch::Propose { slot, command } => proposed.push((slot, command)),
                ReplicaBranch::Perform { slot, command } => performed.push((slot, command)),
                ReplicaBranch::ProposalDisplaced { slot, proposed: command } => {
                    displaced.push((slot, command));
                }
                _ => {}
            }
        }
        let after = step.after.world.replica_state(id);
        Self { view, step, id, proposed, performed, displaced, after }
    }

    /// Describes the whole step in terms of `branch`, one of the branches that the replica's
    /// handler took. Returns `None` if the description should come from another of those branches.
    fn describe_branch(&self, branch: ReplicaBranch) -> Option<StepDescription> {
        Some(match branch {
            ReplicaBranch::RequestAlreadyQueued { command } if self.proposed.is_empty() => {
                self.describe_repeated_request(command, "queued")
            }
            ReplicaBranch::RequestAlreadyProposed { command } => {
                self.describe_repeated_request(command, "proposed")
            }
            ReplicaBranch::RequestAlreadyPerformed { command } => {
                self.describe_already_performed(command)
            }
            ReplicaBranch::LocalRead { command } => self.describe_local_read(command)?,
            ReplicaBranch::Propose { .. } => self.describe_proposals(),
            ReplicaBranch::WindowFull { command } => self.describe_full_window(command),
            ReplicaBranch::DecisionNew { slot, command } => {
                self.append_new_proposals(self.describe_new_decision(slot, command))
            }
            ReplicaBranch::DecisionKnown { slot, command } => {
                let known = *self.after.decisions.get(&slot)?;
                self.append_new_proposals(self.describe_known_decision(slot, command, known))
            }
            ReplicaBranch::Reconfigure { configuration } => {
                self.describe_installed_configuration(configuration)?
            }
            ReplicaBranch::Learn { slot, known } => {
                describe_reply_to_learn(self.view, self.id.into(), slot, known)
            }
            ReplicaBranch::RequestQueued { .. }
            | ReplicaBranch::RequestAlreadyQueued { .. }
            | ReplicaBranch::ProposalDisplaced { .. }
            | ReplicaBranch::Perform { .. }
            | ReplicaBranch::SkipDuplicate { .. } => return None,
        })
    }

    fn describe_repeated_request(
        &self,
        command: CommandId,
        queued_or_proposed: &str,
    ) -> StepDescription {
        let id = self.id;
        let name = self.view.command_name(command);
        StepDescription::new(
            format!("{id} ignores the request because {name} is already {queued_or_proposed}."),
            format!("{id} has already {queued_or_proposed} {name}"),
        )
    }

    fn describe_already_performed(&self, command: CommandId) -> StepDescription {
        let id = self.id;
        let name = self.view.command_name(command);
        StepDescription::new(
            format!("{id} has already performed {name} and resends the response."),
            format!("{id} resends its response to {name}"),
        )
    }

    fn describe_local_read(&self, command: CommandId) -> Option<StepDescription> {
        let id = self.id;
        let name = self.view.command_name(command);
        let response = &self.step.sent_messages().next()?.message;
        let response = self.view.message_notation(response);
        Some(StepDescription::new(
            format!("{id} answers {name} from its own state with {response}."),
            format!("{id} answers {name} locally"),
        ))
    }

    fn describe_installed_configuration(
        &self,
        configuration: Configuration,
    ) -> Option<StepDescription> {
        let Configuration::Installed { first_slot, command } = configuration else {
            return None;
        };
        let id = self.id;
        let name = self.view.command_name(command);
        let members = self.step.after.world.context().acceptors_of(configuration);
        let verb = if members.count() == 1 { "takes" } else { "take" };
        let members = self.view.acceptor_list(members.iter());
        let handover = format!("{members} {verb} over at slot {first_slot}");
        Some(
            StepDescription::new(
                format!("{id} performs reconfiguration {name}: {handover}."),
                format!("{id} reconfigures at slot {first_slot}"),
            )
            .about(first_slot),
        )
    }

    fn describe_proposals(&self) -> StepDescription {
        let id = self.id;
        let lists = || self.view.proposal_lists_longest_first(&self.proposed);
        let count = format_count(self.proposed.len(), "command", "commands");
        let wordings = lists().chain([count]);
        StepDescription::new(
            first_fitting_narration(lists().map(|list| format!("{id} proposes {list}."))),
            first_fitting_summary(wordings.map(|what| format!("{id} proposes {what}"))),
        )
        .about(last_slot(&self.proposed))
    }

    fn describe_full_window(&self, command: CommandId) -> StepDescription {
        let (id, slot_out) = (self.id, self.after.slot_out);
        let name = self.view.command_name(command);
        let queues = format!("{id} queues {name}: its window is full until it");
        StepDescription::new(
            first_fitting_narration([
                format!("{queues} learns the decision for slot {slot_out}."),
                format!("{queues} performs slot {slot_out}."),
            ]),
            format!("{id} queues {name}"),
        )
        .about(slot_out)
    }

    fn describe_new_decision(&self, slot: Slot, command: CommandId) -> StepDescription {
        let (id, slot_out) = (self.id, self.after.slot_out);
        let name = self.view.command_name(command);
        let learns = format!("{id} learns that {name} is decided for slot {slot}");
        let only_learns =
            |text| StepDescription::new(text, format!("{id} learns that {name} gets slot {slot}"));
        if slot_out <= slot {
            let wordings = [learns, format!("{id} learns that {name} gets slot {slot}")]
                .map(|learns| format!("{learns}, but must perform slot {slot_out} first."));
            return only_learns(first_fitting_narration(wordings));
        }
        if let Some(earlier) = self.earlier_slot_of_duplicate(slot) {
            let skips = format!("{id} skips slot {slot}");
            return self.append_performed_commands(StepDescription::new(
                join_effect_and_cause(&skips, &format!("it performed {name} in slot {earlier}")),
                format!("{id} skips a duplicate of {name}"),
            ));
        }
        // A replica that lost its decisions in a crash may have passed this slot already.
        if self.performed.is_empty() {
            return only_learns(format!("{learns}."));
        }
        let performs = self.performed_commands_clause();
        let short = format!("{id} {performs}.");
        let text = if self.proposed.is_empty() && self.displaced.is_empty() {
            let learns = format!("{id} learns the decision for slot {slot}");
            first_fitting_narration([format!("{learns} and {performs}."), short])
        } else {
            // Leave room for a sentence about the new proposals.
            short
        };
        let summary = format!("{id} performs {}", self.format_performed_commands());
        StepDescription::new(text, summary)
    }

    /// If the replica skipped slot `skipped` as a duplicate, returns the earlier slot in which the
    /// same command was decided.
    fn earlier_slot_of_duplicate(&self, skipped: Slot) -> Option<Slot> {
        self.step.handler_branches().find_map(|branch| match *branch {
            HandlerBranch::Replica(ReplicaBranch::SkipDuplicate { slot, command })
                if slot == skipped =>
            {
                self.after.earlier_slot_deciding(slot, command)
            }
            _ => None,
        })
    }

    /// Describes the arrival of a decision for `command` when the replica already has `known` in
    /// `slot`.
    fn describe_known_decision(
        &self,
        slot: Slot,
        command: CommandId,
        known: CommandId,
    ) -> StepDescription {
        let id = self.id;
        let [name, known_name] = [command, known].map(|command| self.view.command_name(command));
        let sentence = if command == known {
            format!("{id} already knows that {name} gets slot {slot}.")
        } else {
            format!("{id} keeps {known_name} in slot {slot} and discards a decision for {name}.")
        };
        self.append_performed_commands(StepDescription::new(
            sentence,
            format!("{id} gets a second decision"),
        ))
    }

    /// Returns `A` or `A, then B`.
    fn format_performed_commands(&self) -> String {
        let commands = self.performed.iter().map(|(_, command)| *command);
        match self.performed[..] {
            [(_, first), (_, second)] => {
                [first, second].map(|command| self.view.command_name(command)).join(", then ")
            }
            _ => self.view.command_list(commands),
        }
    }

    /// Returns `performs A, then B`.
    fn performed_commands_clause(&self) -> String {
        format!("performs {}", self.format_performed_commands())
    }

    fn append_performed_commands(&self, description: StepDescription) -> StepDescription {
        if self.performed.is_empty() {
            return description;
        }
        description.with_sentence(&format!("It {}.", self.performed_commands_clause()))
    }

    /// Adds a sentence about the commands that the replica proposes after a decision. Those
    /// commands either lost their slot to another command, or were waiting for the window to move.
    fn append_new_proposals(&self, description: StepDescription) -> StepDescription {
        let sentences = if !self.displaced.is_empty() {
            self.lost_slot_wordings()
        } else if !self.proposed.is_empty() {
            let lists = self.view.proposal_lists_longest_first(&self.proposed);
            lists.map(|list| format!("It also proposes {list}.")).collect()
        } else {
            return description;
        };
        let texts = sentences.iter().map(|sentence| format!("{} {sentence}", description.text));
        let slot = last_slot(&self.displaced).or(last_slot(&self.proposed));
        StepDescription { text: first_fitting_narration(texts), slot, ..description }
    }

    /// Returns ways to say which commands have lost their slots and what becomes of them, from
    /// longest to shortest.
    fn lost_slot_wordings(&self) -> Vec<String> {
        let commands = self.displaced.iter().map(|&(_, command)| command).unique().collect_vec();
        let names = self.view.command_list(commands.iter().copied());
        let loss =
            format!("{names} lost {}", slot_list(self.displaced.iter().map(|&(slot, _)| slot)));
        let (id, pronoun) = (self.id, if commands.len() == 1 { "it" } else { "them" });
        let new_slot = |lost: &CommandId| {
            self.proposed.iter().find(|(_, command)| command == lost).map(|&(slot, _)| slot)
        };
        let mut outcomes = match commands.iter().map(new_slot).collect::<Option<Vec<_>>>() {
            Some(slots) => vec![
                format!("proposes {pronoun} again, for {}", slot_list(slots)),
                format!("proposes {pronoun} again"),
            ],
            // A command stays in the queue if other commands fill the window first.
            None => vec![format!("queues {pronoun} again")],
        };
        outcomes.push("retries".to_owned());
        let wordings = outcomes.iter().map(|outcome| format!("Since {loss}, {id} {outcome}."));
        wordings.chain([format!("{loss}.")]).collect()
    }
}

listing!(
    LISTING,
    Some("Replica (we add learn and cached responses)"),
    ON_REQUEST = header("on request(c):"),
    REQUEST_CHECK = line("  if c not in requests: requests += c")
        .with_text_if(caches_results, "  if c was performed: resend its response; return",),
    QUEUE_REQUEST = line("  propose()")
        .with_text_if(caches_results, "  if c is not pending: requests += c; propose()",),
    ON_DECISION = header("on decision(s, c):"),
    DECISION_CHECK = line("  if s not in decisions: decisions[s] := c"),
    PERFORM_LOOP = line("  while slot_out in decisions:"),
    DISPLACED_CHECK = line("    if proposals[slot_out] is another command:"),
    REQUEUE = line("      requests += that command")
        .with_text_if(caches_results, "      requests += that command, unless decided"),
    CALL_PERFORM = line("    perform(decisions[slot_out])"),
    CALL_PROPOSE = line("  propose()"),
    PERFORM = header("perform(c):"),
    DUPLICATE_CHECK = line("  if an earlier slot has c: skip it"),
    APPLY = line("  else: result[c] := apply(c); send it to client"),
    NEXT_SLOT_OUT = line("  slot_out += 1"),
    PROPOSE = header("propose():"),
    WINDOW_CHECK = line("  while requests and slot_in < slot_out + WINDOW:"),
    UNDECIDED_CHECK = line("    if slot_in not in decisions:"),
    ASSIGN_SLOT = line("      c := pop(requests); proposals[slot_in] := c"),
    SEND_PROPOSAL = line("      send propose(slot_in, c) to all leaders"),
    NEXT_SLOT_IN = line("    slot_in += 1"),
    ON_LEARN = header("on learn(s): if s in decisions: reply with decision"),
);

listing!(
    RECONFIGURATION,
    None,
    ON_RECONFIGURATION = header("if c is a reconfiguration, decided in slot s:"),
    NEW_CONFIGURATION = line("  from slot s + WINDOW: acceptors := c's acceptors"),
);

// Only a replica with the injected bug `LocalReads` runs this line.
listing!(
    LOCAL_READS,
    None,
    ANSWER_READ = header("if c is a get: send apply(c) to its client; return"),
);

pub(crate) fn caches_results(options: &ProtocolOptions) -> bool {
    options.duplicate_request == OnDuplicateRequest::Answer
}

/// Records the lines of pseudocode that `branch` ran. `before` is the replica before the step.
pub(crate) fn trace_branch(
    trace: &mut PseudocodeTrace<'_>,
    before: &Replica,
    branch: ReplicaBranch,
) {
    let after = trace.step.after.world.replica_state(before.id);
    let view = trace.view;
    let name = |command| view.command_name(command);
    match branch {
        ReplicaBranch::RequestQueued { command } => {
            trace_request_checks(trace, command, true);
            trace.record_lines(&[&PROPOSE, &WINDOW_CHECK]);
        }
        ReplicaBranch::RequestAlreadyQueued { command }
        | ReplicaBranch::RequestAlreadyProposed { command } => {
            trace_request_checks(trace, command, false);
        }
        ReplicaBranch::RequestAlreadyPerformed { command } => {
            let values = format!("{} was performed", name(command));
            trace.record_lines(&[&ON_REQUEST]);
            trace.record_condition(&REQUEST_CHECK, true, values);
        }
        ReplicaBranch::LocalRead { command } => {
            let values = format!("{} at slot_out {}", name(command), before.slot_out);
            trace.record_condition(&ANSWER_READ, true, values);
        }
        ReplicaBranch::Propose { slot, command } => {
            trace.record_lines(&[&PROPOSE, &SEND_PROPOSAL]);
            let values = format!("{slot} < {} + {}", after.slot_out, trace.context.options.window);
            trace.record_condition(&WINDOW_CHECK, true, values);
            trace.record_with_values(
                &NEXT_SLOT_IN,
                format!("slot_in: {} → {}", before.slot_in, after.slot_in),
            );
            trace_slot_passed_over(trace, before, after);
            trace.record_condition(&UNDECIDED_CHECK, true, trace.format_slot_entry(slot, None));
            // Annotate the call of `propose()` with the result too, because a lesson's page rarely
            // has room for the function's body.
            for call in [&QUEUE_REQUEST, &CALL_PROPOSE] {
                if trace.first_execution_index(call).is_some() {
                    trace.record_with_values(call, format!("{} for slot {slot}", name(command)));
                }
            }
            trace.record_with_values(&ASSIGN_SLOT, format!("slot {slot} := {}", name(command)));
        }
        ReplicaBranch::WindowFull { .. } => {
            let Replica { slot_in, slot_out, .. } = after;
            let window = trace.context.options.window;
            let values = format!("{slot_in} is not below {slot_out} + {window}");
            trace.record_lines(&[&PROPOSE]);
            trace.record_condition(&WINDOW_CHECK, false, values);
            trace_slot_passed_over(trace, before, after);
        }
        ReplicaBranch::DecisionNew { slot, command } => {
            let values = format!("slot {slot} := {}", name(command));
            trace_decision(trace, before);
            trace.record_condition(&DECISION_CHECK, true, values);
        }
        ReplicaBranch::DecisionKnown { slot, .. } => {
            let known = before.decisions.get(&slot).copied();
            trace_decision(trace, before);
            trace.record_condition(&DECISION_CHECK, false, trace.format_slot_entry(slot, known));
        }
        ReplicaBranch::ProposalDisplaced { slot, proposed } => {
            trace.record_lines(&[&PERFORM_LOOP]);
            trace.record_with_values(&REQUEUE, format!("requests gains {}", name(proposed)));
            trace_displaced_check(trace, slot, proposed, after.decisions[&slot]);
        }
        ReplicaBranch::Perform { slot, command } => {
            trace_perform_call(trace, before, slot, command);
            trace.record_lines(&[&APPLY]);
        }
        ReplicaBranch::SkipDuplicate { slot, command } => {
            trace_perform_call(trace, before, slot, command);
        }
        ReplicaBranch::Reconfigure { configuration } => {
            let slot = configuration.first_slot();
            let acceptors = comma_separated(trace.context.acceptors_of(configuration).iter());
            trace.record_lines(&[&ON_RECONFIGURATION]);
            trace.record_with_values(&NEW_CONFIGURATION, format!("slot {slot}: {acceptors}"));
        }
        ReplicaBranch::Learn { slot, known } => {
            trace.record_condition(
                &ON_LEARN,
                known.is_some(),
                trace.format_slot_entry(slot, known),
            );
        }
    }
}

/// Records the lines of `on request`. If the replica caches results, `REQUEST_CHECK` looks for a
/// result and `QUEUE_REQUEST` queues the command. Otherwise `REQUEST_CHECK` queues it, and
/// `QUEUE_REQUEST` only calls `propose()`.
fn trace_request_checks(trace: &mut PseudocodeTrace<'_>, command: CommandId, is_new: bool) {
    let name = trace.view.command_name(command);
    trace.record_lines(&[&ON_REQUEST]);
    if caches_results(&trace.context.options) {
        let state = if is_new { "new" } else { "pending" };
        trace.record_condition(&REQUEST_CHECK, false, format!("{name} not performed"));
        trace.record_condition(&QUEUE_REQUEST, is_new, format!("{name} is {state}"));
    } else {
        let state = if is_new { "new" } else { "queued" };
        trace.record_condition(&REQUEST_CHECK, is_new, format!("{name} is {state}"));
        trace.record_lines(&[&QUEUE_REQUEST]);
    }
}

fn trace_decision(trace: &mut PseudocodeTrace<'_>, before: &Replica) {
    trace.record_lines(&[&ON_DECISION, &CALL_PROPOSE]);
    let slot = before.slot_out;
    if trace.step.after.world.replica_state(before.id).slot_out == slot {
        trace.record_condition(&PERFORM_LOOP, false, trace.format_slot_entry(slot, None));
    }
}

/// Records the first slot that `propose()` skips because it is already decided, if there is one.
fn trace_slot_passed_over(trace: &mut PseudocodeTrace<'_>, before: &Replica, after: &Replica) {
    let mut passed = (before.slot_in.0..after.slot_in.0).map(Slot);
    if let Some(slot) = passed.find(|slot| after.decisions.contains_key(slot)) {
        let decided = after.decisions.get(&slot).copied();
        trace.record_condition(&UNDECIDED_CHECK, false, trace.format_slot_entry(slot, decided));
        trace.record_lines(&[&NEXT_SLOT_IN]);
    }
}

fn trace_displaced_check(
    trace: &mut PseudocodeTrace<'_>,
    slot: Slot,
    proposed: CommandId,
    decided: CommandId,
) {
    let [proposed, decided] = [proposed, decided].map(|command| trace.view.command_name(command));
    trace.record_condition(&DISPLACED_CHECK, true, format!("slot {slot}: {proposed} ≠ {decided}"));
}

fn trace_perform_call(
    trace: &mut PseudocodeTrace<'_>,
    before: &Replica,
    slot: Slot,
    command: CommandId,
) {
    trace.record_condition(&PERFORM_LOOP, true, trace.format_slot_entry(slot, Some(command)));
    let proposed = before.proposals.get(&slot).copied();
    let after = trace.step.after.world.replica_state(before.id);
    match proposed.filter(|&proposed| proposed != command) {
        None => {
            trace.record_condition(
                &DISPLACED_CHECK,
                false,
                trace.format_slot_entry(slot, proposed),
            );
        }
        // The displaced command is decided in another slot, so the replica doesn't queue it again.
        // The step then has no `ProposalDisplaced` branch, so the check is recorded here.
        Some(displaced)
            if caches_results(&trace.context.options)
                && after.decisions.first_slot_of(displaced).is_some() =>
        {
            trace_displaced_check(trace, slot, displaced, command);
            trace.record_with_values(
                &REQUEUE,
                format!("{} is decided", trace.view.command_name(displaced)),
            );
        }
        Some(_) => trace.record_lines(&[&DISPLACED_CHECK]),
    }
    trace.record_with_values(
        &CALL_PERFORM,
        format!("slot_out: {} → {}", before.slot_out, after.slot_out),
    );
    trace.record_lines(&[&PERFORM, &NEXT_SLOT_OUT]);
    let earlier = after.earlier_slot_deciding(slot, command);
    let name = trace.view.command_name(command);
    let values = earlier.map_or(format!("{name} is new"), |slot| format!("in slot {slot}"));
    trace.record_condition(&DUPLICATE_CHECK, earlier.is_some(), values);
}
