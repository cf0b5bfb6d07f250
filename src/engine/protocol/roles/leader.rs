//! The leader (Figure 7 of the PMMC paper): gets a ballot adopted, then gets its proposals accepted
//! in that ballot.

mod reconfiguration;

use std::collections::BTreeMap;
use std::ops::Range;

use self::reconfiguration::KnownConfigurations;
use crate::engine::protocol::role::ThreadStatus;
use crate::engine::protocol::{
    AcceptorId, Ballot, CommandId, Commander, CommanderBranch, Configuration,
    GarbageCollectionBranch, HandlerOutput, LeaderBranch, LeaderId, Message, OnPreempted, PValue,
    ProcessId, ProtocolContext, ReplicaId, Role, Scout, ScoutBranch, SharedMap, SharedSet, Slot,
    StableField, pmax,
};

/// The state of a leader: the three variables of Figure 7, and then what we add to them.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Leader {
    /// The ballot of the latest election. Initially `(0, id)`.
    pub ballot_num: Ballot,
    /// Set when `ballot_num` is adopted, and cleared by a preemption or a new election.
    pub active: bool,
    /// The command proposed for each slot.
    pub proposals: SharedMap<Slot, CommandId>,

    /// The paper's `self()`, which is also the second component of the leader's ballots.
    pub id: LeaderId,
    /// The running scouts, by ballot. Those of earlier ballots keep running until they exit.
    pub scouts: SharedMap<Ballot, Scout>,
    /// The running commanders, by pvalue. Those of earlier ballots keep running until they exit.
    pub commanders: SharedMap<PValue, Commander>,
    /// Whether a scout has been spawned for `ballot_num`, so that the next scout needs a higher
    /// ballot.
    pub has_scouted: bool,
    /// The highest ballot that has preempted `ballot_num`. The leader pings that ballot's owner,
    /// its *rival*, to find out when the rival fails. The field is cleared when the leader starts
    /// its next election.
    pub preempted_by: Option<Ballot>,
    /// The decisions that the leader's commanders have sent, kept in case a replica missed one.
    pub decisions: SharedMap<Slot, CommandId>,
    /// The slots below this one have been garbage collected, and must not be used again.
    pub gc_slot: Slot,
    /// The highest `slot_out` that each replica has reported, for garbage collection.
    pub slot_outs: BTreeMap<ReplicaId, Slot>,
    /// The *configuration* (set of acceptors) of each slot, and the configurations that have
    /// adopted `ballot_num`. This is `None` until a reconfiguration is requested. Tracking it
    /// sooner would make the model checker treat equivalent states as distinct.
    configurations: Option<Box<KnownConfigurations>>,
}

impl Leader {
    /// `case ⟨propose, s, c⟩`. Invariant C1: at most one commander per ballot and slot.
    fn on_propose(
        &mut self,
        ctx: &ProtocolContext,
        slot: Slot,
        command: CommandId,
        output: &mut HandlerOutput,
    ) {
        if self.proposals.contains_key(&slot) {
            output.record_branch(LeaderBranch::ProposeSlotTaken { slot, command });
            return;
        }
        self.proposals.insert(slot, command);
        output.record_branch(LeaderBranch::ProposeNew { slot, command });
        if self.active {
            self.spawn_commander(ctx, slot, command, output);
        }
    }

    /// `case ⟨adopted, ballot_num, pvals⟩`. Invariant C2: a command that may have been chosen in a
    /// lower ballot replaces the leader's own proposal for that slot.
    ///
    /// Without reconfiguration and garbage collection, `slots` is all slots.
    fn on_adopted(
        &mut self,
        ctx: &ProtocolContext,
        pvalues: &SharedSet<PValue>,
        slots: Range<Slot>,
        output: &mut HandlerOutput,
    ) {
        // proposals := proposals ◁ pmax(pvals)
        for (&slot, &accepted) in pmax(pvalues).range(slots.clone()) {
            let own = self.proposals.insert(slot, accepted.command);
            output.record_branch(LeaderBranch::Pmax { accepted, own });
        }
        for (&slot, &command) in self.proposals.clone().range(slots) {
            self.spawn_commander(ctx, slot, command, output);
        }
        self.active = true;
    }

    /// `case ⟨preempted, ⟨r', λ'⟩⟩`
    fn on_preempted(
        &mut self,
        ctx: &ProtocolContext,
        by: Option<Ballot>,
        output: &mut HandlerOutput,
    ) {
        if let Some(by) = by
            && by > self.ballot_num
        {
            output.record_branch(LeaderBranch::Preempted { by });
            self.active = false;
            self.preempted_by = self.preempted_by.max(Some(by));
            // In Figure 7, the leader retries at once. In section 3, it first waits for the rival
            // to fail. A waiting leader keeps its `ballot_num`, so a late `adopted` can still
            // activate it. That is safe: the acceptors that have adopted the higher ballot reject
            // its commanders.
            if ctx.options.on_preempted == OnPreempted::Rescout {
                self.start_next_election(ctx, output);
            }
        } else {
            output.record_branch(LeaderBranch::PreemptedStale { by });
        }
    }

    /// `ballot_num := (r' + 1, self()); spawn(Scout(self(), acceptors, ballot_num))`. The first
    /// election keeps the initial ballot. No ballot is ever used twice (invariant D7).
    pub fn start_next_election(&mut self, ctx: &ProtocolContext, output: &mut HandlerOutput) {
        let mut ballot = Ballot::initial(self.id);
        if self.has_scouted {
            let highest = self.preempted_by.unwrap_or(self.ballot_num);
            ballot.seqnum = highest.seqnum.saturating_add(1);
        }
        self.start_phase1(ctx, ctx.ballot_subject_to_bugs(ballot), output);
    }

    /// Becomes passive and spawns a scout for `ballot`.
    ///
    /// For safety, `ballot` must belong to this leader and be higher than any it has used.
    pub fn start_phase1(
        &mut self,
        ctx: &ProtocolContext,
        ballot: Ballot,
        output: &mut HandlerOutput,
    ) {
        self.active = false;
        self.ballot_num = ballot;
        self.has_scouted = true;
        self.preempted_by = None;
        self.forget_adoptions();
        output.record_branch(LeaderBranch::SpawnScout { ballot });
        let scout = Scout::spawn(ctx, ballot, self.latest_configuration(), output);
        self.scouts.insert(ballot, scout);
    }

    /// `spawn(Commander(self(), acceptors, replicas, ⟨ballot_num, s, c⟩))`
    fn spawn_commander(
        &mut self,
        ctx: &ProtocolContext,
        slot: Slot,
        command: CommandId,
        output: &mut HandlerOutput,
    ) {
        // Without reconfiguration, this is always the initial configuration.
        let Some(configuration) = self.phase2_configuration(ctx, slot) else {
            output.record_branch(LeaderBranch::ProposalDeferred { slot, command });
            return;
        };
        let pvalue = PValue { ballot: self.ballot_num, slot, command };
        let commander = Commander::spawn(ctx, pvalue, configuration, output);
        self.commanders.insert(pvalue, commander);
    }

    /// `var ballot_num = (0, self()), active = false, proposals = ∅`
    ///
    /// Figure 7 then spawns the first scout. Here the caller decides when, and calls
    /// [`Self::start_next_election`].
    pub fn new(id: LeaderId, ctx: &ProtocolContext) -> Self {
        Self {
            ballot_num: Ballot::initial(id),
            active: false,
            proposals: SharedMap::new(),
            id,
            scouts: SharedMap::new(),
            commanders: SharedMap::new(),
            has_scouted: false,
            preempted_by: None,
            decisions: SharedMap::new(),
            gc_slot: Slot::default(),
            slot_outs: BTreeMap::new(),
            configurations: ctx.has_reconfiguration_request().then(Box::default),
        }
    }
}

// Routes each message to its handler in the leader, or in one of its scouts or commanders.
//
// In the paper, scouts and commanders are threads with addresses of their own. Here they are part
// of their leader's state, and a reply finds its thread by the request that it echoes.
impl Role for Leader {
    fn handle(
        &mut self,
        ctx: &ProtocolContext,
        from: ProcessId,
        message: &Message,
        output: &mut HandlerOutput,
    ) {
        match *message {
            Message::Propose { slot, command, configuration } => {
                self.learn_configuration(ctx, configuration, slot, output);
                // Invariant C1: a garbage-collected slot is missing from `proposals`, but not free.
                if slot < self.gc_slot {
                    output
                        .record_branch(GarbageCollectionBranch::ProposalIgnored { slot, command });
                } else {
                    self.on_propose(ctx, slot, command, output);
                }
            }
            Message::Adopted { ballot, ref pvalues, configuration } => {
                self.route_adopted(ctx, ballot, pvalues, configuration, output);
            }
            Message::Preempted { ballot } => self.on_preempted(ctx, ballot, output),
            Message::P1b { ballot_num, ref accepted, gc_slot, request: ballot } => {
                // Invariant C2: a `p1b` leaves out the votes of collected slots, so the leader must
                // not propose in those slots.
                self.collect_garbage(gc_slot, output);
                if let ProcessId::Acceptor(from) = from {
                    self.route_p1b(ctx, ballot, from, ballot_num, accepted, output);
                }
            }
            Message::P2b { ballot_num, request: pvalue } => {
                if let ProcessId::Acceptor(from) = from {
                    self.route_p2b(ctx, pvalue, from, ballot_num, output);
                }
            }
            Message::Learn { slot } => self.on_learn(from, slot, output),
            Message::Progress { slot_out } => {
                if let ProcessId::Replica(from) = from {
                    self.on_progress(ctx, from, slot_out, output);
                }
            }
            Message::Ping { ballot } => self.on_ping(from, ballot, output),
            Message::Pong { ballot } => self.on_pong(ballot, output),
            _ => {}
        }
    }

    fn lose_volatile_state(&mut self, ctx: &ProtocolContext) {
        *self = self.stable_state(ctx);
    }
}

impl Leader {
    /// As in Figure 7, an `adopted` counts only if it is for the current `ballot_num`. It covers
    /// only the slots of `configuration`, because the scout asked only that configuration's
    /// acceptors.
    fn route_adopted(
        &mut self,
        ctx: &ProtocolContext,
        ballot: Ballot,
        pvalues: &SharedSet<PValue>,
        configuration: Configuration,
        output: &mut HandlerOutput,
    ) {
        if ballot != self.ballot_num {
            output.record_branch(LeaderBranch::AdoptedStale { ballot });
            return;
        }
        if let Some(reason) = self.reason_to_ignore_adoption_by(configuration) {
            output.record_branch(reason);
            return;
        }
        if let Some(known) = &mut self.configurations {
            known.adopted.insert(configuration);
        }
        output.record_branch(LeaderBranch::Adopted { ballot });
        self.on_adopted(ctx, pvalues, self.uncollected_slots_of(configuration), output);
        self.scout_next_configuration(ctx, output);
    }

    /// A `p1b` counts only for the scout that sent the `p1a` for `ballot`. After a reconfiguration,
    /// that scout may have been replaced by a scout that asks other acceptors. `ballot_num` is the
    /// acceptor's ballot, as reported in the `p1b`.
    fn route_p1b(
        &mut self,
        ctx: &ProtocolContext,
        ballot: Ballot,
        from: AcceptorId,
        ballot_num: Option<Ballot>,
        accepted: &SharedSet<PValue>,
        output: &mut HandlerOutput,
    ) {
        let scout = self
            .scouts
            .get_mut(&ballot)
            .filter(|scout| ctx.acceptors_of(scout.configuration).contains(from));
        let Some(scout) = scout else {
            output.record_branch(ScoutBranch::P1bWithoutScout { ballot });
            return;
        };
        let status = scout.on_p1b(ctx, (self.id, ballot), from, ballot_num, accepted, output);
        if status == ThreadStatus::Exited {
            self.scouts.remove(&ballot);
        }
    }

    /// A `p2b` counts only for the commander that sent the `p2a` for `pvalue`.
    fn route_p2b(
        &mut self,
        ctx: &ProtocolContext,
        pvalue: PValue,
        from: AcceptorId,
        ballot_num: Option<Ballot>,
        output: &mut HandlerOutput,
    ) {
        let Some(commander) = self.commanders.get_mut(&pvalue) else {
            output.record_branch(CommanderBranch::P2bWithoutCommander { pvalue });
            return;
        };
        let status = commander.on_p2b(ctx, (self.id, pvalue), from, ballot_num, output);
        if status == ThreadStatus::Exited {
            if commander.quorum(ctx).is_reached() {
                self.decisions.insert(pvalue.slot, pvalue.command);
            }
            self.commanders.remove(&pvalue);
        }
    }
}

// Recovery from lost messages and crashes. Figure 7 assumes reliable channels and no restarts.
impl Leader {
    /// Retransmits the `p1a` of each scout and the `p2a` of each commander to the acceptors that
    /// have not replied.
    pub fn resend(&self, output: &mut HandlerOutput) {
        for (&ballot, scout) in &self.scouts {
            output.broadcast(scout.waitfor.iter(), &Message::P1a { ballot });
        }
        for (&pvalue, commander) in &self.commanders {
            output.broadcast(commander.waitfor.iter(), &Message::P2a { pvalue });
        }
    }

    /// Repeats an active leader's `p1a` for an acceptor that missed it. The scout can't do this,
    /// because it has exited. In Figure 4, an acceptor votes only in the ballot that it has
    /// adopted, so it rejects this leader's `p2a` messages until it gets the `p1a`.
    pub fn resend_p1a(&self, acceptor: AcceptorId, output: &mut HandlerOutput) {
        let ballot = self.ballot_num;
        output.send(acceptor, Message::P1a { ballot });
    }

    /// Sends the decision of `slot` to the replica that asked for it, if one of this leader's
    /// commanders decided that slot.
    ///
    /// Proposing again would not help the replica, because a leader ignores a second proposal for a
    /// slot. Without `learn`, a decision that all replicas missed would need a new election.
    fn on_learn(&self, from: ProcessId, slot: Slot, output: &mut HandlerOutput) {
        let known = self.decisions.get(&slot).copied();
        output.record_branch(LeaderBranch::Learn { slot, known });
        if let Some(command) = known {
            output.send(from, Message::Decision { slot, command });
        }
    }

    /// Returns what is left of the leader after a crash (section 4.3).
    fn stable_state(&self, ctx: &ProtocolContext) -> Self {
        let mut stable = Self::new(self.id, ctx);
        if ctx.options.survives_crash(StableField::LeaderBallotNum) {
            stable.ballot_num = self.ballot_num;
            stable.has_scouted = self.has_scouted;
        }
        stable
    }
}

// Failure detection (section 3): a passive leader pings its rival instead of competing with it.
//
// The timers belong to the caller, which decides when to ping and when to give up.
impl Leader {
    /// Returns `true` if phase 1 of `ballot_num` is in progress.
    pub fn is_scouting(&self) -> bool {
        self.scouts.contains_key(&self.ballot_num)
    }

    /// Returns `true` if the leader is active, or is scouting and has not been preempted.
    ///
    /// [`Self::is_scouting`] is not enough: acceptors that a reconfiguration has removed may never
    /// reply, so a scout that asks them keeps running even after its leader is preempted.
    pub fn is_active_or_campaigning(&self) -> bool {
        self.active || (self.is_scouting() && self.preempted_by.is_none())
    }

    /// Returns `true` if the leader is neither active, scouting nor preempted.
    pub fn is_idle(&self) -> bool {
        !self.is_active_or_campaigning() && self.preempted_by.is_none()
    }

    /// Returns the highest known ballot of each leader that this one monitors.
    ///
    /// A preempted leader monitors its rival. An [idle](Self::is_idle) leader monitors all the
    /// others, and assumes that they have their initial ballots.
    pub fn monitored_ballots(&self, ctx: &ProtocolContext) -> Vec<Ballot> {
        if !self.is_idle() {
            return self.preempted_by.into_iter().collect();
        }
        let peers = ctx.cluster.leaders().filter(|&peer| peer != self.id);
        peers.map(Ballot::initial).collect()
    }

    /// Pings the leaders that this one monitors.
    pub fn ping(&self, ctx: &ProtocolContext, output: &mut HandlerOutput) {
        for ballot in self.monitored_ballots(ctx) {
            output.record_branch(LeaderBranch::PingSent { rival: ballot });
            output.send(ballot.leader, Message::Ping { ballot });
        }
    }

    fn on_ping(&self, from: ProcessId, ballot: Ballot, output: &mut HandlerOutput) {
        // If idle leaders replied, two passive leaders could wait for each other forever.
        if self.is_idle() {
            output.record_branch(LeaderBranch::PingIgnored);
            return;
        }
        output.record_branch(LeaderBranch::PingAnswered);
        output.send(from, Message::Pong { ballot });
    }

    /// A pong only postpones a timeout, so the leader's state does not change.
    fn on_pong(&self, ballot: Ballot, output: &mut HandlerOutput) {
        let rival = self.preempted_by;
        output.record_branch(LeaderBranch::PongReceived { ballot, rival });
    }
}

// The leader's part in garbage collection (section 4.2).
//
// In the paper, replicas report their progress to leaders and acceptors alike. Here they report
// only to leaders, and an active leader tells the acceptors what to collect.
impl Leader {
    /// Records a replica's `slot_out`, and collects the slots that a majority of the replicas has
    /// performed.
    fn on_progress(
        &mut self,
        ctx: &ProtocolContext,
        from: ReplicaId,
        slot_out: Slot,
        output: &mut HandlerOutput,
    ) {
        output.record_branch(GarbageCollectionBranch::ProgressReceived { from });
        let reported = self.slot_outs.entry(from).or_default();
        *reported = slot_out.max(*reported);
        let slot_outs = self.slot_outs.values().copied();
        let gc_slot = ctx.cluster.majority_slot_out(slot_outs);
        let has_gc_slot_advanced = gc_slot > self.gc_slot;
        self.collect_garbage(gc_slot, output);
        // A lost `collect` needs no retransmission, because the next one covers it.
        if has_gc_slot_advanced && self.active {
            output.record_branch(GarbageCollectionBranch::CollectSent);
            let acceptors = ctx.acceptors_of(self.latest_configuration());
            output.broadcast(acceptors.iter(), &Message::Collect { gc_slot });
        }
    }

    /// Discards what the leader knows about the slots below `gc_slot`. A replica that still lacks
    /// one of their decisions has to get it from another replica.
    fn collect_garbage(&mut self, gc_slot: Slot, output: &mut HandlerOutput) {
        if gc_slot > self.gc_slot {
            output.record_branch(GarbageCollectionBranch::LeaderCollects);
            self.gc_slot = gc_slot;
            self.proposals.retain(|&slot, _| slot >= gc_slot);
            self.decisions.retain(|&slot, _| slot >= gc_slot);
            self.commanders.retain(|pvalue, _| pvalue.slot >= gc_slot);
        }
    }
}
