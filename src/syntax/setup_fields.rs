//! The `cluster` and `rules` fields of scenario and lesson files.
//!
//! Missing fields take their default values, and fields with default values are not written.

use std::collections::BTreeSet;

use serde::de::Error as _;
use serde::ser::SerializeStruct;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use strum::VariantNames;

use crate::protocol::{
    Bug, Cluster, LeaderStart, LocalDelivery, OnDuplicateRequest, OnLowerP2b, OnPreempted, P2aRule,
    ProtocolConfig, Slot, StableField,
};

/// A cluster size as the user gives it. Counts that are `None` take their default values.
#[derive(Clone, Copy, Debug, Default, Deserialize)]
#[serde(rename = "Cluster", deny_unknown_fields, default)]
pub struct ClusterSpec {
    /// The number of acceptors in a configuration.
    pub acceptors: Option<u8>,
    /// The number of standby acceptors.
    pub standby: Option<u8>,
    /// The number of leaders.
    pub leaders: Option<u8>,
    /// The number of replicas.
    pub replicas: Option<u8>,
    /// The number of clients.
    pub clients: Option<u8>,
    /// The number of servers in a colocated cluster. Only `clients` can be given with it.
    pub servers: Option<u8>,
}

/// The error returned when a [`ClusterSpec`] gives both `servers` and the count of a single role.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[error(
    "each server runs an acceptor, a leader and a replica, so only clients can be added: try \
     `servers: 3, clients: 1`"
)]
pub struct ClusterSpecError;

impl TryFrom<ClusterSpec> for Cluster {
    type Error = ClusterSpecError;

    fn try_from(spec: ClusterSpec) -> Result<Self, Self::Error> {
        let default = Self::default();
        let clients = spec.clients.unwrap_or(default.clients);
        if let Some(servers) = spec.servers {
            let role_counts = [spec.acceptors, spec.standby, spec.leaders, spec.replicas];
            if role_counts.iter().any(Option::is_some) {
                return Err(ClusterSpecError);
            }
            return Ok(Self::colocated(servers, clients));
        }
        Ok(Self {
            acceptors: spec.acceptors.unwrap_or(default.acceptors),
            standby: spec.standby.unwrap_or(default.standby),
            leaders: spec.leaders.unwrap_or(default.leaders),
            replicas: spec.replicas.unwrap_or(default.replicas),
            clients,
            is_colocated: false,
        })
    }
}

impl<'de> Deserialize<'de> for Cluster {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let spec = ClusterSpec::deserialize(deserializer)?;
        spec.try_into().map_err(D::Error::custom)
    }
}

impl Serialize for Cluster {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let default = Self::default();
        let mut fields = if self.is_colocated {
            vec![("servers", self.acceptors, 0)]
        } else {
            vec![
                ("acceptors", self.acceptors, default.acceptors),
                ("standby", self.standby, default.standby),
                ("leaders", self.leaders, default.leaders),
                ("replicas", self.replicas, default.replicas),
            ]
        };
        fields.push(("clients", self.clients, default.clients));
        fields.retain(|(_, count, default)| count != default);
        let mut output = serializer.serialize_struct("Cluster", fields.len())?;
        for (name, count, _) in fields {
            output.serialize_field(name, &count)?;
        }
        output.end()
    }
}

/// Implements both serde traits for [`ProtocolConfig`] from one list of its fields.
macro_rules! config_fields {
    ($($field:ident: $type:ty,)+) => {
        #[derive(Deserialize)]
        #[serde(remote = "ProtocolConfig", rename = "ProtocolConfig")]
        #[serde(deny_unknown_fields, default = "ProtocolConfig::default")]
        struct ConfigFields {
            $($field: $type,)+
        }

        impl<'de> Deserialize<'de> for ProtocolConfig {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                ConfigFields::deserialize(deserializer)
            }
        }

        impl Serialize for ProtocolConfig {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                let default = Self::default();
                let count = 0 $(+ usize::from(self.$field != default.$field))+;
                let mut output = serializer.serialize_struct("ProtocolConfig", count)?;
                $(if self.$field != default.$field {
                    output.serialize_field(stringify!($field), &self.$field)?;
                })+
                output.end()
            }
        }
    };
}

config_fields! {
    on_preempted: OnPreempted,
    p2a: P2aRule,
    lower_p2b: OnLowerP2b,
    first_slot: Slot,
    window: u32,
    start: LeaderStart,
    local: LocalDelivery,
    duplicate_request: OnDuplicateRequest,
    phase1_quorum: Option<u32>,
    phase2_quorum: Option<u32>,
    keeps_proposals: bool,
    state_reduction: bool,
    stable: BTreeSet<StableField>,
    bugs: BTreeSet<Bug>,
}

// A stable field is written as a string, because its name contains a dot.
impl Serialize for StableField {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.name())
    }
}

impl<'de> Deserialize<'de> for StableField {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let name = String::deserialize(deserializer)?;
        let field = Self::ALL.into_iter().find(|field| field.name() == name);
        field.ok_or_else(|| D::Error::unknown_variant(&name, Self::VARIANTS))
    }
}
