//! Commands such as `conform harm 1.37 81`, which are other names for parts of the suite.

/// The cases that `conform harm` selects by number.
const HARM: [(&str, &str); 12] = [
    ("80", "argo_cd_resets_replicas"),
    ("81", "early_pods_lose_their_jobs"),
    ("82", "a_stuck_rollout_flaps"),
    ("83", "reads_hide_kafka_lag"),
    ("84", "a_metric_hangs"),
    ("85", "the_busy_timeout_ends_new_jobs"),
    ("86", "a_value_target_multiplies"),
    ("87", "helm_strands_twins"),
    ("88", "an_outdated_twin_takes_over"),
    ("89", "a_twin_with_a_tolerance_cannot_return"),
    ("90", "the_remaining_pods_share_a_node"),
    ("91", "a_low_value_after_an_outage_removes_pods"),
];

/// The arguments of `suite` that do the same as this command; `None` if it is no alias.
pub(crate) fn expand(command: &[&str]) -> Option<Vec<String>> {
    let [group, name, rest @ ..] = command else {
        return None;
    };
    let files = files(group, name)?;

    let first_flag = rest.iter().position(|word| word.starts_with('-'));
    let (words, flags) = rest.split_at(first_flag.unwrap_or(rest.len()));
    let (releases, words): (Vec<&str>, Vec<&str>) =
        words.iter().partition(|word| word.starts_with("1."));

    let mut args: Vec<String> = files.iter().map(ToString::to_string).collect();
    match (*name, words.as_slice()) {
        (_, []) => {}
        ("diagnosis", causes) => args.push(format!("--causes={}", causes.join(","))),
        ("assist-argocd", [folder]) => args.push(format!("--argo-cd={folder}")),
        ("adapter", parts) => args = parts.iter().map(|part| format!("/{part}/")).collect(),
        (_, cases) => args = cases.iter().map(|case| pattern(files[0], case)).collect(),
    }

    args.extend(releases.iter().map(|one| format!("--release={one}")));
    args.extend(flags.iter().map(ToString::to_string));
    Some(args)
}

/// The patterns for the files whose cases an alias runs.
fn files(group: &str, name: &str) -> Option<&'static [&'static str]> {
    Some(match (group, name) {
        ("conform", "adapter") => &["chart/hooks/", "adapter/move/"],
        ("conform", "assist") => &["assist/waking/", "assist/interruptions/", "assist/writing/"],
        ("conform", "assist-argocd") => &["argo_cd/waking/"],
        ("conform", "assist-http") => &["benchmarks/http_add_on/"],
        ("conform", "assist-keda") => &["benchmarks/keda/"],
        ("conform", "diagnosis") => &["diagnosis"],
        ("conform", "harm") => &["/harm/"],
        ("conform", "protection") => &["options/protection/", "assist/zero/"],
        ("conform", "releases") => &["chart/modes/"],
        ("conform", "saturation") => &["operations/saturation/"],
        ("conform", "scale-down") => &["scale_down/managed/"],
        ("conform", "scale-down-keda") => &["scale_down/keda/"],
        ("conform", "soak") => &["operations/soak/"],
        ("conform", "upgrade") => &["chart/upgrade/"],
        ("bench", "queue-workers") => &["benchmarks/queue_workers/"],
        _ => return None,
    })
}

/// The pattern for the cases of a file that have this word in their names, or this number.
fn pattern(file: &str, word: &str) -> String {
    let numbered = HARM.iter().find(|(number, _)| *number == word);

    format!("{file}*{}", numbered.map_or(word, |(_, name)| name))
}

#[cfg(test)]
mod tests {
    use super::expand;

    #[test]
    fn an_alias_keeps_the_meaning_of_its_arguments() {
        for (command, expected) in [
            (
                "conform soak --minutes 1.5",
                Some("operations/soak/ --minutes 1.5"),
            ),
            (
                "conform harm 1.37 84",
                Some("/harm/*a_metric_hangs --release=1.37"),
            ),
            (
                "conform diagnosis quota keda --seed 3",
                Some("diagnosis --causes=quota,keda --seed 3"),
            ),
            ("conform adapter hooks", Some("/hooks/")),
            ("conform plane", None),
        ] {
            let words: Vec<_> = command.split(' ').collect();
            let expanded = expand(&words).map(|args| args.join(" "));

            assert_eq!(expanded.as_deref(), expected);
        }
    }
}
