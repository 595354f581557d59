//! Warns of annotations for the simulated pods that can't be read, and so have no effect. It refuses nothing, because a real API
//! server accepts them, too.

use flyball_api::InputError;
use flyball_workloads::odd::{ODD_PODS, OddPods};
use flyball_workloads::pod_life::spread::{Readiness, Spread};
use serde_json::Value;

use super::Change;

type Check = fn(&str) -> Option<InputError>;

const ANNOTATIONS: [(&str, Check); 4] = [
    (ODD_PODS, |text| OddPods::read(text).err()),
    ("flyball.dev/pending-seconds", |text| {
        Spread::read(text).err()
    }),
    ("flyball.dev/start-seconds", |text| Spread::read(text).err()),
    ("flyball.dev/ready-seconds", |text| {
        Readiness::read(text).err()
    }),
];

/// One warning for each such annotation that the change sets, on the object or on its template.
pub(super) fn warnings(change: Change<'_>) -> Vec<String> {
    let places: [fn(&Value) -> &Value; 2] = [|object| object, |object| &object["spec"]["template"]];
    let mut warnings = Vec::new();
    for place in places {
        let [new, old] = [change.object, change.old]
            .map(|object| &place(object.unwrap_or(&Value::Null))["metadata"]["annotations"]);
        for (key, check) in ANNOTATIONS {
            let text = new[key].as_str().filter(|_| new[key] != old[key]);
            let problem = text.and_then(check);
            warnings
                .extend(problem.map(|why| format!("the annotation {key} has no effect: {why}")));
        }
    }
    warnings
}
