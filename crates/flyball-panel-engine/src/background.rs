//! What `flyball tune` knows about a service besides its scenario. The search needs it to give the same advice.

use flyball_advice::load_facts::LoadFacts;
use flyball_api::InputError;
use flyball_manifest::objects::Object;
use flyball_scenario::scenario::load_argument::Wish;
use flyball_scenario::scenario::read::Document;
use flyball_scenario::scenario::unit::Seconds;
use serde::Deserialize as _;

/// The longest run in a chart.
const WEEK: Seconds = Seconds(604_800);

/// The default is that of a scenario file.
#[derive(Clone, Debug, Default)]
pub struct Background {
    /// All manifests, also budgets, quotas and pods.
    pub objects: Vec<Object>,
    /// What is known about its loads.
    pub loads: LoadFacts,
    /// The length of the load, if the scenario has been shortened.
    pub duration: Option<Seconds>,
}

impl Background {
    /// That of manifests with these loads. With `is_multiplied`, a factor has changed the values of a file.
    pub(crate) fn of(objects: Vec<Object>, wishes: &[Wish], is_multiplied: bool) -> Self {
        Self {
            loads: LoadFacts::of(&objects, wishes, is_multiplied),
            duration: None,
            objects,
        }
    }

    /// Shortens a scenario to what a chart can show. A search still takes all of it.
    ///
    /// # Errors
    /// The scenario has no fields.
    pub fn shorten(&mut self, document: &mut Document) -> Result<(), InputError> {
        let duration = Seconds::deserialize(&document.value()["duration"]).ok();
        self.duration = duration.filter(|it| *it > WEEK);
        if self.duration.is_some() {
            document.try_set("duration", WEEK.to_string().into())?;
        }
        Ok(())
    }
}
