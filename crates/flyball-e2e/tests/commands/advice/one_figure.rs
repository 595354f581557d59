//! One set of settings has the same overload in each command.

use flyball_e2e::repository::Repository;
use serde_json::json;

use super::{advice, first_json, manifests, printed, simulated};

#[test]
fn simulate_a_sweep_a_comparison_and_tune_agree_on_a_load_in_short_form() {
    let web = manifests(&json!({"requests": {"cpu": "500m"}}), 30, &json!({}));
    let repository = Repository::new(&[("web.yaml", &web)]);
    let load = "web.yaml --load x5";

    let seconds = simulated(&repository, load)["overload_seconds"].take();
    assert!(seconds.as_i64() > Some(0));
    assert_eq!(
        advice(&repository, load)["today"]["overload_seconds"],
        seconds
    );

    let both = first_json(&repository, &format!("simulate {load} --compare web.yaml"));
    assert_eq!(both[0]["results"][0]["overload_seconds"], seconds);

    for rest in ["", "--details", "--sweep period=15,3", "--sweep max=100,5"] {
        let text = printed(&repository, &format!("simulate {load} {rest}"));
        assert!(text.contains(&format!(" {seconds} s ")), "{text}");
    }

    let details = printed(&repository, &format!("tune {load} --details"));
    assert!(!details.contains("    none of these"), "{details}");
}
