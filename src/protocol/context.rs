//! What a handler knows besides its own state, and what it leaves behind.

use super::{
    Bug, Cluster, Command, CommandId, HandlerBranch, Message, ProcessId, ProtocolConfig,
    StableField, StudentProgram,
};

/// What a leader needs acceptors for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Phase {
    /// They promise it a ballot, and so elect it.
    One,
    /// They accept a command, and so choose it.
    Two,
}

/// What every process knows: the cluster, the rules that are played, and the table of the run's commands.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[allow(missing_docs)]
pub struct Context {
    pub cluster: Cluster,
    pub config: ProtocolConfig,
    /// By [`CommandId`], in order of first request.
    pub commands: Vec<Command>,
    /// Who plays the acceptors or the leaders, if not the paper's.
    pub own: Option<StudentProgram>,
}

impl Context {
    /// The command of this name, if it was ever requested or proposed in this run.
    pub fn command(&self, id: CommandId) -> Option<&Command> {
        self.commands.get(usize::from(id.0))
    }

    /// How many acceptors are enough to elect a leader, or to choose a command.
    pub fn quorum_size(&self, phase: Phase) -> usize {
        let own = match phase {
            Phase::One => self.config.phase1_quorum,
            Phase::Two => self.config.phase2_quorum,
        };
        match own {
            Some(size) => size as usize,
            // More than half (paper, section 2.2: `|waitfor| < n/2` says the same).
            None => usize::from(self.cluster.acceptors) / 2 + 1,
        }
    }

    /// Whether those that promise and those that accept always share an acceptor. Any majorities do, and Flexible Paxos needs
    /// no more.
    fn quorums_intersect(&self) -> bool {
        self.quorum_size(Phase::One) + self.quorum_size(Phase::Two)
            > usize::from(self.cluster.acceptors)
    }

    /// Whether no rule of Paxos is switched off.
    pub fn is_correct_paxos(&self) -> bool {
        self.own.is_none()
            && self.config.bugs.is_empty()
            && self.config.stable.len() == StableField::ALL.len()
            && self.quorums_intersect()
    }

    /// For how many acceptors a leader waits: enough of them, unless a deliberate bug makes do with fewer.
    pub fn effective_quorum_size(&self, phase: Phase) -> usize {
        let one_suffices = match phase {
            Phase::One => Bug::ScoutQuorum1,
            Phase::Two => Bug::CommanderQuorum1,
        };
        if self.config.has_bug(one_suffices) {
            1
        } else if self.config.has_bug(Bug::HalfQuorum) {
            usize::from(self.cluster.acceptors).div_ceil(2)
        } else {
            self.quorum_size(phase)
        }
    }

    /// How many more acceptors must answer until `needed` of them have, while so many haven't.
    pub fn replies_still_needed(&self, needed: usize, waiting: usize) -> usize {
        (needed + waiting).saturating_sub(self.cluster.acceptors.into())
    }
}

/// What one step of one process produces besides its new state: the reasons of what it did, in the order executed, and
/// the messages to put in flight.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Effects {
    /// Receiver and message, in the order sent.
    pub sent: Vec<(ProcessId, Message)>,
    /// The rules that fired.
    pub branches: Vec<HandlerBranch>,
}

impl Effects {
    /// Sends a message at the end of the step.
    pub fn send(&mut self, to: impl Into<ProcessId>, message: Message) {
        self.sent.push((to.into(), message));
    }

    /// Sends the same message to each of them.
    pub fn broadcast<P: Into<ProcessId>>(
        &mut self,
        to: impl IntoIterator<Item = P>,
        message: &Message,
    ) {
        for process in to {
            self.send(process, message.clone());
        }
    }

    /// Notes which rule fired, with the values that its guard saw.
    pub fn record_branch(&mut self, reason: HandlerBranch) {
        self.branches.push(reason);
    }
}
