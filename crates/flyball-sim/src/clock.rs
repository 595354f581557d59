//! The instant at which a run starts. Schedules, pauses and KEDA's cron triggers all go by it, each in its own time zone.

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::options::Annotated;
use flyball_api::options::schedule::{Schedule, time_zone};
use flyball_api::simulation::annotations::START_TIME;
use flyball_api::simulation::values::parse_start_time;
use jiff::ZonedDateTime;
use jiff::civil::date;
use jiff::tz::TimeZone;

use crate::keda::Plan;

/// The time zone of this name; UTC if there is none.
pub fn zone(name: &str) -> TimeZone {
    time_zone(name).unwrap_or(TimeZone::UTC)
}

/// Reads a value of [`START_TIME`]. Without an offset, it is a time in `zone`.
pub fn parse(text: &str, zone: TimeZone) -> Option<ZonedDateTime> {
    parse_start_time(text, zone).ok()
}

/// Second 0 in the zone of the schedule's first window, or else in UTC. Unless a cron trigger or the annotation sets it, it is
/// midnight of the first day of 2026 on which that window opens.
pub fn start_time(
    hpa: &HorizontalPodAutoscaler,
    keda: Option<&Plan>,
    options: &Annotated,
) -> ZonedDateTime {
    let schedule = options.schedule.as_ref();
    let zone = zone(schedule.map_or("UTC", Schedule::zone));

    if let Some(start) = keda.and_then(Plan::start_of_timetables) {
        return start.with_time_zone(zone);
    }

    let given = hpa.metadata.annotations.get(START_TIME);
    if let Some(start) = given.and_then(|text| parse(text, zone.clone())) {
        return start;
    }

    let new_year = date(2026, 1, 1).at(0, 0, 0, 0);
    let opening = schedule.and_then(|it| it.first_opening(new_year));
    let midnight = opening.unwrap_or(new_year).start_of_day();
    midnight.to_zoned_datetime(zone).unwrap_or_default()
}
