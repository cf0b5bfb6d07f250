//! Ordered collections for the variables that grow with the length of a run.
//!
//! Every state of a run is kept, and a step changes only a few entries. These collections clone in
//! constant time, and a modified clone shares all other entries with the original.
//!
//! They wrap [`imbl`]'s collections, whose `Hash` omits the length. Without the wrappers, the pairs
//! of sets `({1}, {})` and `({}, {1})` would hash the same, and the model checker would merge
//! distinct states.

use std::cmp::Ordering;
use std::hash::{Hash, Hasher};
use std::ops::{Deref, DerefMut};

use imbl::{OrdMap, OrdSet, ordmap, ordset};

/// An ordered map whose clones share memory. Use it like a `BTreeMap`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct SharedMap<K: Ord, V>(OrdMap<K, V>);

impl<K: Ord, V> SharedMap<K, V> {
    /// Creates an empty map.
    pub fn new() -> Self {
        Self(OrdMap::new())
    }

    /// Returns the entry with the highest key.
    pub fn last_key_value(&self) -> Option<(&K, &V)> {
        self.0.get_max().map(|(key, value)| (key, value))
    }

    /// Returns the keys that were added, removed or given another value since `earlier`. This is
    /// fast for a modified clone, because shared memory is not compared.
    pub(crate) fn keys_changed_since<'a>(&'a self, earlier: &'a Self) -> impl Iterator<Item = &'a K>
    where
        V: PartialEq,
    {
        earlier.0.diff(&self.0).map(|change| match change {
            ordmap::DiffItem::Add(key, _)
            | ordmap::DiffItem::Remove(key, _)
            | ordmap::DiffItem::Update { new: (key, _), .. } => key,
        })
    }
}

impl<K: Ord + Clone, V: Clone> SharedMap<K, V> {
    /// Removes the entries for which `keep` returns `false`.
    pub fn retain(&mut self, mut keep: impl FnMut(&K, &V) -> bool) {
        for (key, value) in &self.0.clone() {
            if !keep(key, value) {
                self.0.remove(key);
            }
        }
    }
}

impl<K: Ord, V> Default for SharedMap<K, V> {
    fn default() -> Self {
        Self::new()
    }
}

impl<K: Ord + Hash, V: Hash> Hash for SharedMap<K, V> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.len().hash(state);
        if !self.is_empty() {
            self.0.hash(state);
        }
    }
}

impl<K: Ord, V> Deref for SharedMap<K, V> {
    type Target = OrdMap<K, V>;

    fn deref(&self) -> &Self::Target {
        &self.0
    }
}

impl<K: Ord, V> DerefMut for SharedMap<K, V> {
    fn deref_mut(&mut self) -> &mut Self::Target {
        &mut self.0
    }
}

impl<K: Ord + Clone, V: Clone> FromIterator<(K, V)> for SharedMap<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        Self(entries.into_iter().collect())
    }
}

impl<K: Ord + Clone, V: Clone> IntoIterator for SharedMap<K, V> {
    type Item = (K, V);
    type IntoIter = <OrdMap<K, V> as IntoIterator>::IntoIter;

    fn into_iter(self) -> Self::IntoIter {
        self.0.into_iter()
    }
}

impl<'a, K: Ord, V> IntoIterator for &'a SharedMap<K, V> {
    type Item = (&'a K, &'a V);
    type IntoIter = <&'a OrdMap<K, V> as IntoIterator>::IntoIter;

    fn into_iter(self) -> Self::IntoIter {
        self.0.iter()
    }
}

/// An ordered set whose clones share memory. Use it like a `BTreeSet`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SharedSet<T: Ord>(OrdSet<T>);

impl<T: Ord> SharedSet<T> {
    /// Creates an empty set.
    pub fn new() -> Self {
        Self(OrdSet::new())
    }

    /// Returns the highest element.
    pub fn last(&self) -> Option<&T> {
        self.0.get_max()
    }

    /// Returns the elements that are not in `other`, in order. This is fast for a modified clone,
    /// because shared memory is not compared.
    pub fn difference<'a>(&'a self, other: &'a Self) -> impl Iterator<Item = &'a T> {
        self.0.diff(&other.0).filter_map(|change| match change {
            ordset::DiffItem::Remove(value) => Some(value),
            ordset::DiffItem::Add(_) => None,
        })
    }
}

impl<T: Ord + Clone> SharedSet<T> {
    /// Adds `value`, and returns `true` if it is new. If it isn't, no shared memory is copied.
    pub fn insert(&mut self, value: T) -> bool {
        !self.0.contains(&value) && self.0.insert(value).is_none()
    }

    /// Removes `value`, and returns `true` if it was present.
    pub fn remove(&mut self, value: &T) -> bool {
        self.0.remove(value).is_some()
    }

    /// Removes the elements for which `keep` returns `false`.
    pub fn retain(&mut self, mut keep: impl FnMut(&T) -> bool) {
        for value in &self.0.clone() {
            if !keep(value) {
                self.0.remove(value);
            }
        }
    }

    /// Adds the elements of `other`.
    pub fn insert_all(&mut self, other: &Self) {
        if self.is_empty() {
            self.clone_from(other);
        } else {
            self.extend(other.iter().cloned());
        }
    }
}

impl<T: Ord> Default for SharedSet<T> {
    fn default() -> Self {
        Self::new()
    }
}

impl<T: Ord + Hash> Hash for SharedSet<T> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.len().hash(state);
        if !self.is_empty() {
            self.0.hash(state);
        }
    }
}

impl<T: Ord> Ord for SharedSet<T> {
    fn cmp(&self, other: &Self) -> Ordering {
        // Looking up a `p1b` in the network compares its set of pvalues with a clone of that set.
        // They share their memory, so there is no need to compare the elements.
        if self.0.ptr_eq(&other.0) {
            return Ordering::Equal;
        }
        self.0.cmp(&other.0)
    }
}

impl<T: Ord> PartialOrd for SharedSet<T> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<T: Ord> Deref for SharedSet<T> {
    type Target = OrdSet<T>;

    fn deref(&self) -> &Self::Target {
        &self.0
    }
}

impl<T: Ord> DerefMut for SharedSet<T> {
    fn deref_mut(&mut self) -> &mut Self::Target {
        &mut self.0
    }
}

impl<T: Ord + Clone> Extend<T> for SharedSet<T> {
    fn extend<I: IntoIterator<Item = T>>(&mut self, values: I) {
        for value in values {
            self.insert(value);
        }
    }
}

impl<T: Ord + Clone> FromIterator<T> for SharedSet<T> {
    fn from_iter<I: IntoIterator<Item = T>>(values: I) -> Self {
        Self(values.into_iter().collect())
    }
}

impl<'a, T: Ord> IntoIterator for &'a SharedSet<T> {
    type Item = &'a T;
    type IntoIter = <&'a OrdSet<T> as IntoIterator>::IntoIter;

    fn into_iter(self) -> Self::IntoIter {
        self.0.iter()
    }
}

/// A list that only grows, and whose clones share memory.
///
/// It is stored as a map from index to element. When `imbl` compares two maps, it skips the memory
/// that they share, but it doesn't do that for two vectors.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct SharedList<T>(SharedMap<usize, T>);

impl<T: Clone> SharedList<T> {
    /// Returns the number of elements.
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Returns `true` if there are no elements.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Appends `value`.
    pub fn push(&mut self, value: T) {
        let index = self.len();
        self.0.insert(index, value);
    }

    /// Returns the elements in order.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &T> + ExactSizeIterator {
        self.0.values()
    }

    /// Returns a copy of the elements.
    pub fn to_vec(&self) -> Vec<T> {
        self.iter().cloned().collect()
    }
}

impl<T> Default for SharedList<T> {
    fn default() -> Self {
        Self(SharedMap::new())
    }
}

#[cfg(test)]
mod tests {
    use std::hash::{BuildHasher, RandomState};

    use super::*;

    #[test]
    fn hash_depends_on_which_collection_holds_an_element() {
        let hasher = RandomState::new();
        let (map, empty) = (SharedMap::from_iter([(1, 1)]), SharedMap::<i32, i32>::new());
        assert_ne!(hasher.hash_one((&map, &empty)), hasher.hash_one((&empty, &map)));
        let (set, empty) = (SharedSet::from_iter([1]), SharedSet::<i32>::new());
        assert_ne!(hasher.hash_one((&set, &empty)), hasher.hash_one((&empty, &set)));
    }
}
