//! The steps before and after [`scenario`] for loads that the user gives as texts and files.

use flyball_manifest::Node;
use flyball_manifest::objects::Object;
use serde_json::Value;

use super::{Made, scenario};
use crate::scenario::load_argument::Wish;
use crate::scenario::read::{Document, Refused};

fn no_files(_: &str) -> Result<String, String> {
    Err("the load has been read".to_owned())
}

/// The scenario of these objects with today's load; null if there is none. The names of its metrics
/// and of its workload show which columns of a file are meant.
pub fn today(objects: &[Object]) -> Value {
    let made = ["x1", "memory=x1"].into_iter().find_map(|load| {
        let wish = Wish::parse(load, &no_files).ok()?;
        scenario(objects, &[wish]).ok()
    });
    made.map_or_default(|made| made.scenario)
}

impl Made {
    /// The scenario as a document with the usual formatting. `wishes` are the loads that it was
    /// made with.
    ///
    /// # Errors
    /// The manifests are too large for a document.
    pub fn document(self, wishes: &[Wish]) -> Result<Document, Refused> {
        // A measured load can have more values than a YAML document may, so it is put in
        // afterwards.
        let mut scenario = self.scenario;
        let is_measured = wishes.iter().any(|wish| wish.note.is_some());
        let workloads = scenario["workloads"].as_array_mut().filter(|_| is_measured);
        let workloads = workloads.into_iter().flatten();
        let loads: Vec<_> = workloads.map(|one| one["load"].take()).collect();
        let text = Node::rewrite(b"{}\n", &scenario).unwrap_or_default();
        let mut document = Document::read(text.as_bytes(), &no_files)?;
        let workloads = document.value["workloads"].as_array_mut();
        for (workload, load) in workloads.into_iter().flatten().zip(loads) {
            workload["load"] = load;
        }
        Ok(document)
    }
}
