//! Reading a response allocates nothing for its lines. This is the only test here, because the allocator counts for all threads.

use std::alloc::System;

use flyball_series::plan::Plan;
use flyball_series::{Format, Scrape};
use serde_json::{from_value, json};
use stats_alloc::{INSTRUMENTED_SYSTEM, Region, StatsAlloc};

#[global_allocator]
static ALLOCATOR: &StatsAlloc<System> = &INSTRUMENTED_SYSTEM;

#[test]
fn a_response_of_ten_thousand_lines_needs_only_a_few_allocations() {
    let spec = json!({"pods": {"selector": {}, "port": 80}, "metrics": [{"name": "m", "rate": "a{code=~'5..'}"}]});
    let plan = Plan::of(&from_value(json!({"spec": spec})).unwrap()).unwrap();
    let body = "a{code=\"200\"} 1\nb{code=\"500\"} 1\n".repeat(5000) + "a{code=\"500\"} 1\n";
    let region = Region::new(ALLOCATOR);
    let mut scrape = Scrape::new(&plan, Format::Text);
    scrape.feed(body.as_bytes()).unwrap();
    scrape.finish().unwrap();
    assert!(region.change().allocations < 20, "{:?}", region.change());
}
