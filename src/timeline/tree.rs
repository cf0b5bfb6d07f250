//! The tree of runs, and where we are in it.

use std::collections::BTreeMap;
use std::iter;
use std::sync::{Arc, OnceLock};

use crate::protocol::{PValue, StudentProgram};
use crate::sim::{Action, Costs, History, NotEnabled, Setup, SetupError, State, Step, World};
use crate::syntax::{SourceLine, format_action};

use super::InFlightMessage;
use super::undo_group::UndoGroupPosition;

/// A state in the tree. Ids are numbered in the order in which states were first reached.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct NodeId(usize);

/// The state before step 1.
pub(super) const ROOT: NodeId = NodeId(0);

/// How many steps before and after the current one a diagram shows.
const NEARBY_STEPS: u32 = 100;

/// How many commands, ballots and messages the states of a run may have together: each step keeps a copy of what it changed.
/// With 200 commands, each performed before the next, that takes some 60 megabytes.
const MAX_RUN_SIZE: usize = 700_000;

/// A state in the tree: what led to it, and what followed.
#[derive(Clone, Debug)]
pub(super) struct Node {
    /// The state before; the root is its own parent.
    pub(super) parent: NodeId,
    /// How many steps it is from the start.
    pub(super) step_number: u32,
    /// How large the states are that lead here, together.
    size: usize,
    /// The step that led here; `None` for the root.
    pub(super) step: Option<Arc<Step>>,
    /// Its action as a line of the action language: a run is saved often.
    pub(super) line: Arc<SourceLine>,
    /// The messages in flight, from the first time that they are asked for: the screen does so many times a step.
    pub(super) messages: OnceLock<Vec<InFlightMessage>>,
    /// The states that one more step led to, in the order in which they were first reached.
    pub(super) children: Vec<NodeId>,
    /// The child that was visited last: [`RunTree::forward`] goes there.
    redo_child: Option<NodeId>,
    /// Whether it belongs to an act of several steps.
    pub(super) undo_position: UndoGroupPosition,
}

impl Node {
    /// The state before step 1.
    fn root() -> Self {
        Self {
            parent: ROOT,
            step_number: 0,
            size: 0,
            step: None,
            line: Arc::default(),
            messages: OnceLock::new(),
            children: Vec::new(),
            redo_child: None,
            undo_position: UndoGroupPosition::Ungrouped,
        }
    }

    /// The state that a step leads to from this one.
    fn child(&self, id: NodeId, step: Arc<Step>) -> Self {
        let text = format_action(&step.action, &step.before.world);
        Self {
            parent: id,
            step_number: self.step_number + 1,
            size: self.size + step.after.size(),
            step: Some(step),
            line: Arc::new(SourceLine::from(text)),
            ..Self::root()
        }
    }

    pub(super) fn action(&self) -> Option<&Action> {
        self.step.as_ref().map(|step| &step.action)
    }
}

/// All runs that were tried from one start, and where we are in them.
#[derive(Clone, Debug)]
pub struct RunTree {
    setup: Setup,
    start: State,
    nodes: Vec<Node>,
    current: NodeId,
    /// The act that the user took back last, by its first node.
    pub(super) last_undone_group: Option<NodeId>,
    /// The names of runs, by their first node.
    pub(super) branch_names: BTreeMap<NodeId, String>,
}

impl RunTree {
    /// A new tree with nothing but its start. It fails if there can be no such cluster.
    pub fn new(setup: Setup) -> Result<Self, SetupError> {
        let start = State::new(&setup)?;
        Ok(Self {
            setup,
            start,
            nodes: vec![Node::root()],
            current: ROOT,
            last_undone_group: None,
            branch_names: BTreeMap::new(),
        })
    }

    /// The same, but this program plays the acceptors.
    #[must_use]
    pub fn with_student_program(mut self, own: StudentProgram) -> Self {
        self.start = self.start.with_student_program(Some(own));
        self
    }

    /// How the runs begin.
    pub fn setup(&self) -> &Setup {
        &self.setup
    }

    /// The current state.
    pub fn state(&self) -> &State {
        self.state_at(self.current)
    }

    pub(super) fn state_at(&self, node: NodeId) -> &State {
        match &self.node(node).step {
            Some(step) => &step.after,
            None => &self.start,
        }
    }

    /// The cluster as it is now.
    pub fn world(&self) -> &World {
        &self.state().world
    }

    /// What was ever accepted and decided in the run up to here.
    pub fn history(&self) -> &History {
        self.state().history()
    }

    /// The step that led here; `None` at the start.
    pub fn last_step(&self) -> Option<&Step> {
        self.node(self.current).step.as_deref()
    }

    /// The steps that led here, the last one first, each with the node that it led to.
    pub fn past_steps(&self) -> impl Iterator<Item = (NodeId, &Step)> {
        self.steps_before(self.current)
    }

    pub(super) fn steps_before(&self, mut at: NodeId) -> impl Iterator<Item = (NodeId, &Step)> {
        iter::from_fn(move || {
            let node = self.node(at);
            let step = node.step.as_deref()?;
            let id = at;
            at = node.parent;
            Some((id, step))
        })
    }

    /// The votes that made a command chosen, the last one first.
    pub fn deciding_votes(&self) -> impl Iterator<Item = PValue> {
        self.past_steps()
            .filter_map(|(_, step)| step.after.monitor.newly_chosen())
    }

    /// The first step of the run that would have gone another way with all rules of Paxos in, and the node that it led to.
    pub fn first_faulty_step(&self) -> Option<(NodeId, &Step)> {
        let steps = self.past_steps();
        steps
            .take_while(|(_, step)| !step.after.monitor.followed_correct_paxos)
            .last()
    }

    /// The steps after a node up to here, the first one first; `None` if we are not after that node.
    pub fn steps_since(&self, from: NodeId) -> Option<Vec<(NodeId, &Step)>> {
        if !self.is_at_or_after(from) {
            return None;
        }
        Some(self.steps_between(from, self.current).collect())
    }

    /// What the run up to here cost.
    pub fn costs(&self) -> Costs {
        let mut costs = Costs::default();
        for (_, step) in self.steps_between(ROOT, self.current) {
            costs.observe(step);
        }
        costs
    }

    /// Where we are in the tree.
    pub fn current(&self) -> NodeId {
        self.current
    }

    /// How many steps we are from the start.
    pub fn step_number(&self) -> u32 {
        self.step_number_of(self.current)
    }

    /// How many steps a node is from the start.
    pub fn step_number_of(&self, node: NodeId) -> u32 {
        self.node(node).step_number
    }

    /// The last action; `None` at the start.
    pub fn last_action(&self) -> Option<&Action> {
        self.node(self.current).action()
    }

    /// Where [`Self::forward`] goes.
    pub(super) fn next_node(&self) -> Option<NodeId> {
        self.node(self.current).redo_child
    }

    /// The action that [`Self::forward`] repeats.
    pub fn next_action(&self) -> Option<&Action> {
        self.node(self.node(self.current).redo_child?).action()
    }

    /// How many steps [`Self::forward`] can go.
    pub fn steps_ahead(&self) -> u32 {
        self.node(self.branch_end()).step_number - self.step_number()
    }

    /// The actions from the start to here.
    pub fn actions(&self) -> Vec<Action> {
        let steps = self.steps_between(ROOT, self.current);
        steps.map(|(_, step)| step.action.clone()).collect()
    }

    /// Makes an action happen. If it was done here before, this goes to that state; if something else was, it begins a
    /// branch. A refused action changes nothing.
    pub fn apply(&mut self, action: Action) -> Result<(), NotEnabled> {
        if self.redo_if_known(&action) {
            return Ok(());
        }
        if self.node(self.current).size > MAX_RUN_SIZE {
            return Err(NotEnabled::RunIsFull {
                steps: self.step_number(),
                commands: self.world().context().commands.len(),
            });
        }
        let step = self.state().step(action)?;
        self.push_step(Arc::new(step));
        Ok(())
    }

    /// Lays these steps ahead of here. Refused if one can't be taken; those before it lie ahead then.
    pub fn queue_actions(&mut self, steps: Vec<Action>) -> Result<(), NotEnabled> {
        let here = self.current;
        let done = steps.into_iter().try_for_each(|step| self.apply(step));
        self.jump(here);
        done
    }

    /// Follows another session from the same start, up to this step of it: what it played isn't played again.
    pub fn copy_steps_from(&mut self, other: &Self, until: u32) {
        let to = other.ancestor_at_step(other.current, until);
        for node in other.path(other.ancestor_at_step(to, self.step_number()), to) {
            if let Some(step) = &other.node(node).step
                && !self.redo_if_known(&step.action)
            {
                self.push_step(Arc::clone(step));
            }
        }
    }

    /// The steps before and after here with their numbers, the first being 1: more than fit on a screen.
    pub fn nearby_steps(&self) -> impl Iterator<Item = (u32, &Step)> {
        let first = self.ancestor_at_step(
            self.current(),
            self.step_number().saturating_sub(NEARBY_STEPS),
        );
        let last = self.ancestor_at_step(
            self.branch_end(),
            self.step_number().saturating_add(NEARBY_STEPS),
        );
        self.steps_between(first, last)
            .map(|(node, step)| (self.node(node).step_number, step))
    }

    /// Whether what is chosen stays chosen, also in the steps that lie ahead: they may break a rule.
    pub fn is_chosen_final(&self) -> bool {
        self.state_at(self.branch_end()).is_chosen_final()
    }

    /// Goes to the state that an action led to when it was done here before; false if it wasn't.
    fn redo_if_known(&mut self, action: &Action) -> bool {
        let children = &self.node(self.current).children;
        let known = children
            .iter()
            .find(|child| self.node(**child).action() == Some(action));
        let Some(child) = known.copied() else {
            return false;
        };
        self.move_to_child(child);
        true
    }

    /// Begins a branch with this step.
    fn push_step(&mut self, step: Arc<Step>) {
        let next = self.next_id();
        let node = self.node(self.current).child(self.current, step);
        self.nodes.push(node);
        self.node_mut(self.current).children.push(next);
        self.move_to_child(next);
    }

    fn move_to_child(&mut self, next: NodeId) {
        self.node_mut(self.current).redo_child = Some(next);
        self.current = next;
    }

    /// One step back; false at the start.
    pub fn back(&mut self) -> bool {
        let can_go = self.current != ROOT;
        self.jump(self.node(self.current).parent);
        can_go
    }

    /// One step forward, on the branch that was visited last; false at its end.
    pub fn forward(&mut self) -> bool {
        let Some(next) = self.node(self.current).redo_child else {
            return false;
        };
        self.move_to_child(next);
        true
    }

    /// From now on [`Self::forward`] does nothing here, until another step was taken. The branches stay.
    pub fn clear_redo(&mut self) {
        self.node_mut(self.current).redo_child = None;
    }

    /// Back to the start.
    pub fn jump_to_start(&mut self) {
        self.jump(ROOT);
    }

    /// To the end of the branch that [`Self::forward`] follows.
    pub fn jump_to_end(&mut self) {
        self.jump(self.branch_end());
    }

    /// Goes to any state of the tree. From then on [`Self::forward`] leads there from every state before it.
    pub fn jump(&mut self, to: NodeId) {
        if to == self.current || to.0 >= self.nodes.len() {
            return;
        }
        // Before their common ancestor every state leads here already.
        let ancestor = self.common_ancestor(self.current, to);
        for node in self.path(ancestor, to) {
            let parent = self.node(node).parent;
            self.node_mut(parent).redo_child = Some(node);
        }
        self.current = to;
    }

    /// The last state from which both were reached.
    fn common_ancestor(&self, mut one: NodeId, mut other: NodeId) -> NodeId {
        while one != other {
            if self.node(one).step_number > self.node(other).step_number {
                one = self.node(one).parent;
            } else {
                other = self.node(other).parent;
            }
        }
        one
    }

    /// The states that one step from here has led to, in the order in which they were first reached.
    pub fn children(&self) -> impl Iterator<Item = NodeId> + '_ {
        self.node(self.current).children.iter().copied()
    }

    /// Whether we are at this node or after it.
    pub fn is_at_or_after(&self, node: NodeId) -> bool {
        self.ancestor_at_step(self.current, self.node(node).step_number) == node
    }

    /// A node of this tree. Only this tree makes ids, and it never removes a node.
    pub(super) fn node(&self, id: NodeId) -> &Node {
        &self.nodes[id.0]
    }

    pub(super) fn node_mut(&mut self, id: NodeId) -> &mut Node {
        &mut self.nodes[id.0]
    }

    /// How many nodes there are: the next new one gets this number.
    pub(super) fn next_id(&self) -> NodeId {
        NodeId(self.nodes.len())
    }

    /// The node so many steps from the start on the way to this one; this one itself if it is not that far.
    pub(super) fn ancestor_at_step(&self, mut node: NodeId, step: u32) -> NodeId {
        while self.node(node).step_number > step {
            node = self.node(node).parent;
        }
        node
    }

    /// The end of the branch that [`Self::forward`] follows.
    pub fn branch_end(&self) -> NodeId {
        let mut end = self.current;
        while let Some(next) = self.node(end).redo_child {
            end = next;
        }
        end
    }

    /// The nodes after one up to another, which must come after it.
    pub(super) fn path(&self, from: NodeId, to: NodeId) -> Vec<NodeId> {
        let mut path = Vec::new();
        let mut node = to;
        while self.node(node).step_number > self.node(from).step_number {
            path.push(node);
            node = self.node(node).parent;
        }
        path.reverse();
        path
    }

    /// The steps after a node up to another, which must come after it, each with the node that it led to.
    pub(super) fn steps_between(
        &self,
        from: NodeId,
        to: NodeId,
    ) -> impl Iterator<Item = (NodeId, &Step)> {
        let path = self.path(from, to).into_iter();
        path.filter_map(|node| Some((node, self.node(node).step.as_deref()?)))
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::protocol::{Bug, ClientId, LeaderId, Op, ProtocolConfig};
    use crate::sim::rng::Rng;
    use crate::timeline::random_action;

    fn tree() -> RunTree {
        RunTree::new(Setup::default()).unwrap()
    }

    #[test]
    fn an_action_in_the_past_keeps_the_old_future() {
        let mut tree = tree();
        tree.apply(Action::StartElection(LeaderId(0))).unwrap();
        let deliver = Action::Deliver(tree.world().network().all_copies().next().unwrap().clone());
        tree.apply(deliver.clone()).unwrap();
        let (at_delivered, delivered) = (tree.current(), tree.world().clone());
        tree.back();
        tree.apply(Action::StartElection(LeaderId(1))).unwrap();
        tree.jump(at_delivered);
        assert_eq!(tree.world(), &delivered);
        tree.back();
        tree.apply(deliver).unwrap();
        assert_eq!(tree.world(), &delivered);
        assert_eq!(tree.current(), at_delivered, "no second copy of a branch");
    }

    #[test]
    fn a_refused_action_changes_nothing() {
        let mut tree = tree();
        let before = tree.world().clone();
        assert!(tree.apply(Action::Heal).is_err());
        assert_eq!(
            (tree.world(), tree.step_number(), tree.steps_ahead()),
            (&before, 0, 0)
        );
    }

    /// Nothing of it is lost, and one can go back and do something else.
    #[test]
    fn a_run_can_be_full() {
        let mut tree = tree();
        let request = Action::Request(ClientId(0), Op::Noop);
        let refusal = loop {
            if let Err(refusal) = tree.apply(request.clone()) {
                break refusal;
            }
        };
        let steps = tree.step_number();
        assert!(steps > 500, "{steps}");
        assert!(refusal.to_string().starts_with("this run is full"));
        assert!(tree.back());
        assert_eq!(tree.steps_ahead(), 1);
        tree.apply(Action::StartElection(LeaderId(0))).unwrap();
        assert_eq!(tree.step_number(), steps);
    }

    /// The same tree as a plain list of ways: what led to each state, from the start.
    type Ways = BTreeMap<NodeId, Vec<Action>>;

    /// The state is what its actions make of the first one, and so is everything that is remembered of the way.
    fn check(tree: &RunTree, ways: &Ways) {
        let way = &ways[&tree.current()];
        assert_eq!(&tree.actions(), way);
        assert_eq!(
            (tree.step_number() as usize, tree.last_action()),
            (way.len(), way.last())
        );
        let (mut state, mut last) = (State::new(tree.setup()).unwrap(), None);
        for action in way {
            let step = state.step(action.clone()).unwrap();
            state = step.after.clone();
            last = Some(step);
        }
        assert_eq!((tree.state(), tree.last_step()), (&state, last.as_ref()));
    }

    /// Mostly goes on, sometimes goes elsewhere.
    fn wander(tree: &mut RunTree, ways: &mut Ways, rng: &mut Rng) {
        match rng.below(40) {
            0 => {
                let all: Vec<_> = ways.keys().copied().collect();
                tree.jump(*rng.pick(&all).unwrap());
            }
            1 => {
                for _ in 0..rng.below(40) {
                    tree.back();
                }
            }
            2 => {
                for _ in 0..rng.below(40) {
                    tree.forward();
                }
            }
            3 => tree.jump_to_end(),
            _ => {
                let mut way = ways[&tree.current()].clone();
                let action = random_action(rng, tree.world());
                way.push(action.clone());
                tree.apply(action).unwrap();
                assert_eq!(
                    ways.entry(tree.current()).or_insert_with(|| way.clone()),
                    &way
                );
            }
        }
    }

    #[test]
    fn in_a_tree_grown_at_random_every_state_is_what_its_actions_make_of_it() {
        for seed in 0..2 {
            let broken = if seed % 2 == 0 {
                BTreeSet::new()
            } else {
                BTreeSet::from([Bug::AcceptLower])
            };
            let rules = ProtocolConfig {
                bugs: broken,
                ..ProtocolConfig::default()
            };
            let mut tree = RunTree::new(Setup {
                config: rules,
                ..Setup::default()
            })
            .unwrap();
            let mut rng = Rng::new(seed);
            let mut ways = Ways::from([(ROOT, Vec::new())]);
            for turn in 0..600 {
                wander(&mut tree, &mut ways, &mut rng);
                if turn % 60 == 0 {
                    check(&tree, &ways);
                }
            }
            assert!(tree.branches().len() > 10, "there are branches");
            for node in ways.keys().step_by(50) {
                tree.jump(*node);
                check(&tree, &ways);
                let (back, ahead) = (tree.step_number(), tree.steps_ahead());
                tree.jump_to_start();
                assert_eq!(tree.steps_ahead(), back + ahead, "the way here lies ahead");
            }
        }
    }

    #[test]
    fn a_run_can_be_shown_again() {
        let mut tree = tree();
        let mut rng = Rng::new(3);
        for _ in 0..150 {
            tree.apply(random_action(&mut rng, tree.world())).unwrap();
        }
        let from = tree.ancestor_at_step(tree.current(), 70);
        let shown: Vec<Action> = tree
            .steps_since(from)
            .unwrap()
            .iter()
            .map(|(_, step)| step.action.clone())
            .collect();
        assert_eq!(shown, tree.actions()[70..]);
        tree.back();
        assert_eq!(tree.steps_since(NodeId(150)), None);
    }
}
