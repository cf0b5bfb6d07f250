//! The `cluster` and `rules` fields of scenario and lesson files.
//!
//! Missing fields take their default values, and fields with default values are not written.

use std::iter;

use ron::ser::PrettyConfig;
use ron::value::RawValue;
use serde::de::Error as _;
use serde::ser::{self, SerializeStruct};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::protocol::{Cluster, ProtocolOptions};
use crate::sim::Setup;

use super::ron_file::ron_options;

/// A cluster size as the user gives it. Counts that are `None` take their default values.
#[derive(Clone, Copy, Debug, Default, Deserialize)]
#[serde(rename = "Cluster", deny_unknown_fields, default)]
pub struct ClusterSpec {
    /// The number of acceptors in the initial configuration.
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
            return Ok(Self::new_colocated(servers, clients));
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

/// Returns the `cluster` and `rules` fields of a file that describes `setup`, on one line.
#[expect(
    clippy::expect_used,
    clippy::missing_panics_doc,
    reason = "serialization cannot fail"
)]
pub fn format_cluster_and_rules(setup: &Setup) -> String {
    let one_line = PrettyConfig::new().depth_limit(0);
    let cluster = ron_options().to_string_pretty(&setup.cluster, one_line);
    let cluster = cluster.expect("a cluster has only numbers");
    let rules =
        format_changed_options(&setup.options).expect("options have only names and numbers");
    format!("cluster: {cluster}, rules: {rules}")
}

/// Serializes the options that differ from their defaults, on one line.
pub(super) fn serialize_changed_options<S: Serializer>(
    options: &ProtocolOptions,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    let changed = format_changed_options(options).map_err(ser::Error::custom)?;
    changed.serialize(serializer)
}

fn format_changed_options(options: &ProtocolOptions) -> ron::Result<Box<RawValue>> {
    let one_field_per_line = |options: &ProtocolOptions| {
        ron_options().to_string_pretty(options, PrettyConfig::new().depth_limit(1))
    };
    let fields = one_field_per_line(options)?;
    let defaults = one_field_per_line(&ProtocolOptions::default())?;
    let changed: Vec<&str> = iter::zip(fields.lines(), defaults.lines())
        .filter(|(field, default)| field != default)
        .map(|(field, _)| field.trim_matches([' ', ',']))
        .collect();
    Ok(RawValue::from_boxed_ron(
        format!("({})", changed.join(", ")).into(),
    )?)
}
