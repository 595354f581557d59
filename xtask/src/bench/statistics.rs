//! Summarizes measured values.

use serde_json::Value;

/// The numbers of a JSON array.
pub(super) fn numbers(array: &Value) -> Vec<f64> {
    let values = array.as_array().into_iter().flatten();
    values.filter_map(Value::as_f64).collect()
}

/// The lowest value that is not exceeded by this percentage of all.
pub(super) fn percentile(values: &[f64], percent: usize) -> Option<f64> {
    let mut values = values.to_vec();
    values.sort_by(f64::total_cmp);

    let count = (values.len() * percent).div_ceil(100);
    values.get(count.saturating_sub(1)).copied()
}

/// The value in the middle, or the mean of the two there; 0 without values.
pub(super) fn median(mut values: Vec<f64>) -> f64 {
    values.sort_by(f64::total_cmp);
    let middle = values.len() / 2;
    match values.get(middle) {
        None => 0.0,
        Some(upper) if values.len() % 2 == 1 => *upper,
        Some(upper) => f64::midpoint(values[middle - 1], *upper),
    }
}

#[cfg(test)]
mod tests {
    use super::percentile;

    #[test]
    fn a_percentile_is_a_measured_value_and_never_rounded_down() {
        let values = [9.0, 1.0, 3.0, 2.0];
        let found = [50, 51, 99].map(|percent| percentile(&values, percent));
        assert_eq!(found, [Some(2.0), Some(3.0), Some(9.0)]);
    }
}
