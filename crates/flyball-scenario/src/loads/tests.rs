//! The same load in every format gives the same samples, and files that can't be read give an error
//! with the cause.

use flyball_workloads::load::curve::UNIT;

use super::*;

#[test]
fn a_first_value_that_cannot_be_read_is_an_error_and_no_heading() {
    for value in ["about 2.4", "#REF!", "２．４"] {
        let text = format!("seconds,cpu\n0,{value}\n60,4.8\n120,7.2\n");
        let error = Measured::read(&text, "cpu").unwrap_err();
        assert!(
            matches!(error, MeasuredError::Line { line: 2, .. }),
            "{error}"
        );
    }
}

/// Samples of CPU as seconds and thousandths.
fn read(text: &str) -> Vec<(i64, i128)> {
    read_of(text, "cpu")
}

fn read_of(text: &str, metric: &str) -> Vec<(i64, i128)> {
    let measured = Measured::read(text, metric).unwrap_or_else(|error| panic!("{text}: {error}"));
    let plain = |sample: &Sample| (sample.at_ms / 1000, sample.value * 1000 / UNIT);
    measured.samples.iter().map(plain).collect()
}

const CLEAN: [(i64, i128); 3] = [(0, 2400), (60, 4800), (180, 7200)];

#[test]
fn a_load_is_the_same_in_every_format() {
    for text in [
        "seconds,cpu\n0,2.4\n60,4.8\n180,7.2\n",
        "0,2.4\n60,4.8\n180,7.2",
        "0 2.4\n60 4.8\n180 7.2",
        "\u{feff}seconds;cpu\r\n0;2,4\r\n60;4,8\r\n180;7,2\r\n",
        "sep=;\r\nseconds;cpu\r\n0;2,4\r\n60;4,8\r\n180;7,2\r\n",
        "seconds;\tcpu;\tdisk\n0;\t2.4;\t0\n60;\t4.8;\t0\n180;\t7.2;\t0\n",
        "cpu,seconds\n2.4,0\n4.8,60\n7.2,180\n",
        "seconds,cpu\n180,7.2\n60,4.8\n0,2.4\n",
        "Load of web\n\nseconds,cpu\n0,2.4\n,\n60,4.8\n180,7.2\n",
        "seconds,requests,cpu\n0,9,2.4\n60,8,4.8\n180,7,7.2\n",
        "\"Time\",\"web-a\",\"web-b\"\r\n1797897600000,1.4,1\r\n1797897660000,2.8,2\r\n1797897780000,4.2,3\r\n",
        "Date,Time,web\n22/12/2026,10:00:00,2.4\n22/12/2026,10:01:00,4.8\n22/12/2026,10:03:00,7.2\n",
        "__name__,job,__value__,__timestamp__:unix_s\nx,a,2.4,1797897600\nx,a,4.8,1797897660\nx,a,7.2,1797897780\n",
        r#"{"status":"success","data":{"resultType":"matrix","result":[{"metric":{"pod":"web-a"},"values":[[1797897600,"2.4"],[1797897660,"4.8"],[1797897780,"7.2"]]}]}}"#,
        r#"[{"metric":{"pod":"web-a"},"values":[[1797897600,"2.4"],[1797897660,"4.8"],[1797897780,"7.2"]]}]"#,
        "{pod=\"web-a\"} =>\n2.4 @[1797897600]\n4.8 @[1797897660]\n7.2 @[1797897780]\n",
        "{__name__=\"queue_length\", job=\"orders\"} 2.4 1797897600000\n{__name__=\"queue_length\", job=\"orders\"} 4.8 1797897660000\n{__name__=\"queue_length\", job=\"orders\"} 7.2 1797897780000\n",
        "# TYPE queue_length gauge\nqueue_length 2.4 1797897600\nqueue_length 4.8 1797897660\nqueue_length 7.2 1797897780 # {a=\"b\"} 1\n# EOF\n",
        "{\"metric\":{\"__name__\":\"q\"},\"values\":[2.4,4.8],\"timestamps\":[1797897600000,1797897660000]}\n{\"metric\":{\"__name__\":\"q\"},\"values\":[7.2],\"timestamps\":[1797897780000]}\n",
        r#"{"status":"ok","series":[{"metric":"q","scope":"job:a","interval":60,"pointlist":[[1797897600000,2.4],[1797897660000,4.8],[1797897720000,null],[1797897780000,7.2]]}]}"#,
        r#"{"data":{"attributes":{"times":[1797897600000,1797897660000,1797897780000],"series":[{}],"values":[[2.4,4.8,7.2]]}}}"#,
    ] {
        assert_eq!(read(text), CLEAN, "{text}");
    }
}

#[test]
fn one_line_describes_how_the_file_was_read() {
    let text = "seconds,requests,cpu\n0,9,2.4\n60,8,4.8\n120,7,7.2\n600,7,7.2\n";
    let measured = Measured::read(text, "cpu").unwrap();
    let expected = "table: 4 samples, cpu, one every 1 min, 10 min in all; cpu from 2.4 to 7.2 cores; columns not used: requests; gaps interpolated: 1";
    assert_eq!(measured.understood, expected);
}

#[test]
fn rows_without_a_value_and_totals_are_skipped_and_their_lines_are_named() {
    let text = "seconds,cpu\n0,2.4\n60,4.8\n120,\n180,7.2\nTotal,14.4\nAverage:,4.8\n";
    assert_eq!(read(text), CLEAN);
    let understood = Measured::read(text, "cpu").unwrap().understood;
    let notes = "totals from line 6 on were skipped; line 4 has no value and was skipped";
    assert!(understood.ends_with(notes), "{understood}");
}

#[test]
fn of_a_long_file_the_last_days_are_kept() {
    let mut export = Reading::default()
        .read("days,cpu\n0,1\n363,2\n365,3\n")
        .unwrap();
    export.keep_last(2);
    let measured = export.measured;
    assert_eq!(measured.points(), json!([[0, "2"], [172_800, "3"]]));
    assert!(measured.understood.contains("only the last 2 days"));
}

#[test]
fn a_counter_is_converted_to_its_increase_per_second() {
    let text = "http_requests_total{pod=\"a\"} 100 0\nhttp_requests_total{pod=\"a\"} 700 60\nhttp_requests_total{pod=\"a\"} 60 120\n# EOF";
    assert_eq!(read_of(text, "requests"), [(0, 10_000), (60, 1000)]);
}

/// A table with a value every 30 s.
fn every_30_s(heading: &str, values: &[f64]) -> String {
    let rows = values.iter().enumerate();
    let rows: Vec<_> = rows.map(|(row, it)| format!("{},{it}", row * 30)).collect();
    format!("seconds,{heading}\n{}", rows.join("\n"))
}

#[test]
fn the_cpu_counter_of_a_container_that_restarts_often_is_converted() {
    let values = [0.3, 0.6, 0.9, 1.2].repeat(3);
    let samples = read(&every_30_s("container_cpu_usage_seconds_total", &values));
    assert_eq!(samples.len(), 11);
    assert!(samples.iter().all(|(_, value)| *value == 10), "{samples:?}");
}

#[test]
fn a_series_that_only_has_the_name_of_a_counter_gets_a_warning() {
    for (heading, values) in [
        ("container_cpu_usage_seconds_total", [0.5, 0.4, 0.6, 0.5]),
        ("waiting_total", [0.3, 0.6, 0.9, 1.2]),
    ] {
        let text = every_30_s(heading, &values.repeat(3));
        let export = Reading::default().read(&text).unwrap();
        assert_eq!(export.measured.samples.len(), 12);
        let warnings = export.warnings.join("\n");
        assert!(warnings.contains("has the name of a counter"), "{warnings}");
    }
}

#[test]
fn a_deleted_pod_is_not_counted_any_more() {
    let text = "seconds,web-0,web-1\n0,1,1\n60,1,\n120,1,1\n180,1,\n240,1,\n";
    let values: Vec<i128> = read(text).iter().map(|(_, value)| *value).collect();
    assert_eq!(values, [2000, 2000, 2000, 1000, 1000]);
}

#[test]
fn pods_that_are_scraped_one_after_the_other_are_always_counted_once() {
    let text = "seconds,pod,cpu\n0,web-0,1\n20,web-1,2\n60,web-0,1\n80,web-1,2\n120,web-0,1\n140,web-1,2\n";
    let expected = [20, 60, 80, 120, 140].map(|second| (second, 3000));
    assert_eq!(read(text), expected);
    let understood = Measured::read(text, "cpu").unwrap().understood;
    assert!(understood.contains("one every 1 min"), "{understood}");
}

/// A table with these headings, and these rows at 0, 60 and 180 seconds.
fn table(headings: &str, rows: [&[&str]; 3]) -> String {
    let rows = [0, 60, 180].into_iter().zip(rows);
    let rows = rows.flat_map(|(at, all)| all.iter().map(move |row| format!("{at},{row}\n")));
    format!("seconds,{headings}\n{}", rows.collect::<String>())
}

#[test]
fn the_load_is_found_among_other_columns_and_converted() {
    let beside = |headings| table(headings, [&["2.4,9"], &["4.8,9"], &["7.2,9"]]);
    let below = |headings, own: &str, other: &str| {
        let [a, b, c] = ["2.4", "4.8", "7.2"].map(|value| format!("{own},{value}"));
        let other = format!("{other},9");
        table(headings, [&[&a, &other], &[&b, &other], &[&c, &other]])
    };
    for text in [
        beside("CPU usage,CPU requests"),
        beside("usage,limits"),
        beside("Pod 1,avg"),
        beside("cpu_cores,cpu_time_sec"),
        beside("cpu_cores,cpu_percent"),
        beside("cpu,cpu max"),
        beside("cpu_cores,cpu_delta"),
        beside("web-0,quota - requests"),
        beside("cpuUsage,memoryUsage"),
        below("metric,value", "cpu", "memory"),
        below("name,cpu", "Aggregated", "/login"),
        below("pod,container,cpu", "web-0,app", "web-0,"),
        table("cpu (millicores)", [&["2400"], &["4800"], &["7200"]]),
        table("CPU (m)", [&["2400m"], &["4800m"], &["7200m"]]),
        table(
            "pod,note,cpu",
            [
                &["web-0,x,2", "web-1,y,0.4"],
                &["web-0,x,4", "web-1,y,0.8"],
                &["web-0,x,7", "web-1,y,0.2"],
            ],
        ),
        table("day,cpu", [&["Mon,2.4"], &["Mon,4.8"], &["Tue,7.2"]]),
        table("cpu,note", [&["2.4,1"], &["4.8,-1"], &["7.2,x"]]),
        table(
            "sum(rate(cpu_seconds_total[5m]))",
            [&["2.4"], &["4.8"], &["7.2"]],
        ),
        "time,cpu,limit\ns,millicores,-\n0,2400,9\n60,4800,9\n180,7200,9\n".to_owned(),
        "seconds,cpu,limit\ns,millicores,-\n0,2400,9\n60,4800,9\n180,7200,9\n".to_owned(),
        ",time,web\n0,0,2.4\n1,60,4.8\n2,180,7.2\n".to_owned(),
        "TIME  NAME   CPU(cores)\n0     web-0  2400m\n\
         TIME  NAME   CPU(cores)\n60    web-0  4800m\n180   web-0  7200m\n"
            .to_owned(),
        r#"[{"time":0,"cpu":2.4},{"time":60,"cpu":4.8},{"time":180,"cpu":7.2,"memory":1}]"#
            .to_owned(),
        concat!(
            r#"{"MetricDataResults":[{"Label":"web","Timestamps":["2026-12-22T10:03:00+00:00","#,
            r#""2026-12-22T10:01:00+00:00","2026-12-22T10:00:00+00:00"],"Values":[7.2,4.8,2.4]}]}"#
        )
        .to_owned(),
    ] {
        assert_eq!(read(&text), CLEAN, "{text}");
    }
}

#[test]
fn columns_that_may_mean_different_things_are_an_error_that_names_them() {
    for (headings, names) in [
        ("orders,refunds", "orders, refunds"),
        ("cpu user,cpu system", "cpu user, cpu system"),
        ("cart-0,shop-0", "cart-*, shop-*"),
        ("Value,Value", "Value #2, Value #3"),
        ("p50,p95", "p50, p95"),
        ("latency,depth", "latency, depth"),
    ] {
        let text = table(headings, [&["1,2"]; 3]);
        let error = Measured::read(&text, "cpu").unwrap_err().to_string();
        assert!(error.contains(&format!("cpu: {names};")), "{error}");
    }
}

#[test]
fn a_constant_amount_is_not_preferred_to_a_percentage_that_changes() {
    let text = table("cpu (%),vcpus", [&["20,4"], &["40,4"], &["30,4"]]);
    let error = Measured::read(&text, "cpu").unwrap_err().to_string();
    assert!(error.contains("cpu: cpu (%), vcpus;"), "{error}");
}

#[test]
fn the_suggested_column_is_one_that_changes() {
    let rows: [&[&str]; 3] = [&["4,3"], &["4,9"], &["4,5"]];
    let error = Measured::read(&table("CPU cores,CPU usage [%]", rows), "cpu").unwrap_err();
    let error = error.to_string();
    assert!(error.contains("--load-column 'CPU usage [%]'"), "{error}");
}

#[test]
fn a_query_is_named_as_in_the_heading_unless_several_are_added_up() {
    let understood = |text: &str| Measured::read(text, "cpu").unwrap().understood;
    let heading = r#""sum(rate(cpu{pod=~""checkout.*""}[2m]))""#;
    let one = understood(&table(heading, [&["2.4"], &["4.8"], &["7.2"]]));
    let query = r#"sum(rate(cpu{pod=~"checkout.*"}[2m]))"#;
    assert!(one.contains(query), "{one}");
    let headings = "rate(cpu{pod=web-0}[2m]),rate(cpu{pod=web-1}[2m])";
    let both = understood(&table(headings, [&["1,2"]; 3]));
    assert!(both.contains("2 series rate(cpu[2m]){pod=web-*}"), "{both}");
}

#[test]
fn a_few_typed_rows_have_the_unit_of_the_metric_and_get_a_warning() {
    for (metric, warning) in [
        ("http_requests", "--load-unit per-interval"),
        ("cpu", "millicores or percent"),
    ] {
        let text = table("value", [&["10"], &["30"], &["20"]]);
        let understood = Measured::read(&text, metric).unwrap().understood;
        assert!(understood.contains(warning), "{understood}");
    }
}

/// Twenty minutes of one value, with dates.
fn export(heading: &str, value: &str) -> String {
    let rows = (0..20).map(|minute| format!("2026-12-22 10:{minute:02},{value}\n"));
    format!("time,{heading}\n{}", rows.collect::<String>())
}

#[test]
fn an_export_that_may_be_something_else_is_refused_until_a_flag_says_what_it_is() {
    let cpu = Reading {
        metric: "cpu".to_owned(),
        ..Reading::default()
    };
    let trigger = Reading {
        metric: "s0-prometheus".to_owned(),
        ..Reading::default()
    };

    #[rustfmt::skip]
    let rows = [
        (&trigger, "cpu (millicores)", "30", "does not seem to be s0-prometheus", "factor", "1", 600),
        (&trigger, "requests", "120", "the requests of 60 s", "unit", "per-minute", 40),
        (&cpu, "requests per second", "30", "is not cpu; add --load-factor N", "factor", "0.1", 60),
        (&cpu, "memory", "30", "does not seem to be cpu", "factor", "1", 600),
        (&cpu, "QueueCPU", "3", "does not seem to be cpu", "factor", "1", 60),
        (&cpu, "replicas", "3", "does not seem to be cpu", "factor", "0.5", 30),
        (&cpu, "value", "250", "250 can mean cores, millicores or percent", "unit", "millicores", 5),
        (&cpu, "CPU", "35.5", "35 can mean cores, millicores or percent", "unit", "percent", 7),
        (&cpu, "process_cpu_load", "0.5", "can mean cores, or the part", "unit", "cores", 10),
        (&cpu, "avg cpu", "0.5", "an average pod or all pods together", "as", "total", 10),
        (&cpu, "avg_cpu_millicores", "500", "--load-as total", "replicas", "4", 40),
        (&arrivals(), "jobs", "120", "the jobs of 60 s, of one second", "unit", "per-interval", 40),
    ];
    for (reading, heading, value, said, flag, answer, sum) in rows {
        let text = export(heading, value);
        let error = read_as(&text, reading, &[]).unwrap_err();
        assert!(error.contains(said), "{error}");

        let given = |name| (flag == name).then_some(answer);
        let answered = Reading {
            factor: given("factor").map(|it| it.parse().unwrap()),
            unit: given("unit").map(str::to_owned),
            replicas: given("replicas").map(str::to_owned),
            ..reading.clone()
        };
        let read = read_as(&text, &answered, given("as").as_slice());
        assert_eq!(read, Ok((19 * 60, sum)), "{heading}");
    }
}

#[test]
fn the_name_of_the_workload_or_a_query_that_gives_cores_is_no_reason_to_ask() {
    let reading = Reading {
        metric: "cpu".to_owned(),
        workload: "user-api".to_owned(),
        ..Reading::default()
    };
    for (heading, value, sum) in [
        ("user-api", "0.5", 10),
        ("sum(avg_over_time(cpu[1m]))", "0.5", 10),
        ("sum(rate(cpu_seconds_total[1m]))", "35.5", 710),
    ] {
        let read = read_as(&export(heading, value), &reading, &[]);
        assert_eq!(read, Ok((19 * 60, sum)), "{heading}");
    }
}

#[test]
fn steps_that_are_drawn_with_two_rows_are_no_repeats() {
    let text = "seconds,cpu\n0,1\n60,1\n60,5\n120,5\n120,2\n180,2\n180,7\n";
    assert_eq!(read(text).len(), 7);
}

#[test]
fn the_requests_of_a_load_test_are_counted_for_each_second() {
    let point = |metric: &str, second: u8| json!({"type": "Point", "metric": metric, "data": {"time": format!("2026-12-22T10:00:0{second}.5Z"), "value": 1}});
    let k6 = [
        ("http_reqs", 0),
        ("vus", 1),
        ("http_reqs", 2),
        ("http_reqs", 2),
    ];
    for text in [
        "timeStamp,elapsed,label\n1797000000000,1,old\n\
         1797897602900,85,a\n1797897600100,90,b\n1797897602000,70,a\n"
            .to_owned(),
        k6.map(|(metric, second)| point(metric, second).to_string())
            .join("\n"),
    ] {
        assert_eq!(
            read_of(&text, "requests"),
            [(0, 1000), (1, 0), (2, 2000)],
            "{text}"
        );
    }
}

#[test]
fn a_file_without_a_load_gives_an_error_with_the_cause() {
    for (text, why) in [
        ("", "the file is empty"),
        ("a,b\nc,d\n", "no line with a time and a number"),
        (
            "seconds,cpu\n0,2.4\n60,x\n",
            "line 3: \"x\" is not a number",
        ),
        (
            "time,cpu\n2026-12-22 10:00,44 %\n2026-12-22 10:01,45 %\n",
            "is a percentage",
        ),
        ("CPU (%),\n0,44.5\n60,45\n", "is a percentage"),
        (
            "seconds,cpu\n0,2.4\nsoon,3\n",
            "line 3: \"soon\" is not a time",
        ),
        (
            "seconds;cpu\n0;1.234\n60;1.250\n",
            "line 2: \"1.234\" can mean 1234 or 1.2340",
        ),
        (
            "seconds;cpu\n0;1.25\n60;1,5\n",
            "line 3: \"1,5\" has another decimal separator than the number in line 2",
        ),
        (
            "seconds,cpu\n0,-1\n60,2\n",
            "line 2: \"-1\" is not a number",
        ),
        (
            r#"{"status":"error","errorType":"bad_data","error":"too many steps"}"#,
            "too many steps",
        ),
        (
            r#"{"status":"success","data":{"resultType":"vector","result":[{"metric":{},"value":[1,"2"]}]}}"#,
            "a single time",
        ),
        (
            r#"{"status":"success","data":{"resultType":"matrix","result":[]}}"#,
            "no samples",
        ),
        (r#"{"status":"success","data":{"resu"#, "line 1"),
        ("hours,cpu\n0.0001,1\n0.0002,2\n", "within one second"),
    ] {
        let error = Measured::read(text, "cpu").unwrap_err().to_string();
        assert!(error.contains(why), "{text}: {error}");
    }
}

#[test]
fn the_number_that_pandas_writes_above_a_series_is_a_heading() {
    let text = ",0\n2026-05-14 00:00:00,1.5\n2026-05-14 00:01:00,2.6\n";
    let understood = Measured::read(text, "cpu").unwrap().understood;
    assert!(understood.contains("from 1.5 to 2.6 cores"), "{understood}");
}

#[test]
fn a_heading_is_one_word_in_the_suggested_flag() {
    let text = "time,today's load,yesterday's load\n0,1.5,1.2\n60,1.6,1.2\n";
    let error = Measured::read(text, "cpu").unwrap_err().to_string();
    assert!(
        error.contains(r"--load-column 'today'\''s load'"),
        "{error}"
    );
}

#[test]
fn the_size_of_a_file_is_checked_before_its_content() {
    for text in ["x\n".repeat(LINES_MAX + 1), "x,".repeat(CELLS_MAX + 1)] {
        let error = Measured::read(&text, "cpu").unwrap_err().to_string();
        assert!(error.contains("the limit is"), "{error}");
    }
}

/// The last second of a load and the sum of its values, or the error.
fn read_as(text: &str, reading: &Reading, meanings: &[&str]) -> Result<(i64, i128), String> {
    let reading = Reading {
        meanings: meanings.iter().map(|name| name.parse().unwrap()).collect(),
        ..reading.clone()
    };
    let export = reading.read(text).map_err(|error| error.to_string())?;
    let samples = export.measured.samples;

    let sum: i128 = samples.iter().map(|sample| sample.value).sum();
    Ok((samples.last().unwrap().at_ms / 1000, sum / UNIT))
}

fn arrivals() -> Reading {
    Reading {
        is_of_arrivals: true,
        ..Reading::default()
    }
}

#[test]
fn a_file_with_two_readings_is_refused_with_both_and_each_flag_gives_its_own() {
    for (text, said, readings) in [
        (
            "date,rate\n1/2/2026,1\n2/2/2026,1\n",
            "\"1/2/2026\" can mean 1 February 2026 or 2 January 2026",
            [("day/month", 86_400, 2), ("month/day", 31 * 86_400, 2)],
        ),
        (
            "time,rate\n00:00,1\n00:30,1\n",
            "\"00:30\" can mean 30 min or 30 s",
            [("hh:mm", 1800, 2), ("mm:ss", 30, 2)],
        ),
        (
            "seconds;rate\n0;900\n60;1,200\n",
            "\"1,200\" can mean 1200 or 1.2000",
            [("decimal-point", 60, 2100), ("decimal-comma", 60, 901)],
        ),
        (
            "seconds\trate\n0\t1\n2,000\t1\n",
            "\"2,000\" can mean 2000 or 2.0000",
            [("decimal-point", 2000, 2), ("decimal-comma", 2, 2)],
        ),
        (
            "seconds,rate\n0,900\n60,1.200\n",
            "\"1.200\" can mean 1200 or 1.2000",
            [("decimal-comma", 60, 2100), ("decimal-point", 60, 901)],
        ),
        (
            "seconds,rate\n0,1\n0,3\n60,2\n60,6\n",
            "a time in several rows can mean a value of each pod or that the times are rounded",
            [("repeats-sum", 60, 12), ("repeats-mean", 60, 6)],
        ),
        // Most rows are missing, so the usual interval is three minutes.
        (
            "minutes,count\n0,180\n1,180\n4,180\n7,180\n",
            "a gap of 2 min can mean that nothing happened or that nothing was recorded",
            [("gaps-zero", 420, 12), ("gaps-unrecorded", 420, 4)],
        ),
    ] {
        let error = read_as(text, &arrivals(), &[]).unwrap_err();
        let [first, second] = readings.map(|(name, ..)| name);
        let expected = format!("{said}; add --load-as {first} or --load-as {second}");
        assert!(error.ends_with(&expected), "{error}");

        for (name, seconds, sum) in readings {
            assert_eq!(read_as(text, &arrivals(), &[name]), Ok((seconds, sum)));
        }
    }
}

#[test]
fn a_flag_that_the_times_contradict_is_an_error() {
    let error = read_as("date,rate\n22/2/2026,1\n", &arrivals(), &["month/day"]).unwrap_err();
    assert_eq!(error, "the times don't fit --load-as month/day");
}

#[test]
fn a_gap_that_hardly_changes_the_total_needs_no_answer() {
    let minutes = (0..200).filter(|minute| *minute != 50);
    let rows: Vec<_> = minutes.map(|minute| format!("{minute},60")).collect();
    let text = format!("minutes,count\n{}", rows.join("\n"));

    assert_eq!(read_as(&text, &arrivals(), &[]), Ok((199 * 60, 199)));
}

#[test]
fn commas_can_group_the_thousands_of_a_time() {
    let text = "seconds,cpu\n900,1\n\"1,200\",1\n";
    assert_eq!(read(text), [(900, 1000), (1200, 1000)]);
}

#[test]
fn averaged_rows_need_a_unit_like_the_single_ones() {
    let cpu = Reading {
        metric: "cpu".to_owned(),
        ..Reading::default()
    };
    let value = |row: i32| if row == 0 { 30.5 } else { f64::from(row % 2) };
    let rows = (0..24).map(|row| format!("2026-12-22 10:0{},{}\n", row / 8, value(row)));
    let text = format!("time,cpu\n{}", rows.collect::<String>());

    let error = read_as(&text, &cpu, &["repeats-mean"]).unwrap_err();
    assert!(error.contains("up to 30 can mean cores"), "{error}");
}

#[test]
fn a_total_that_falls_needs_its_unit_and_may_be_that_of_a_minute() {
    let rows = (0..20).map(|row| format!("{},{}\n", 1_772_409_600 + 30 * row, 90 + row % 3));
    let text = format!("time,total_requests\n{}", rows.collect::<String>());

    let error = Measured::read(&text, "http_requests").unwrap_err();
    let error = error.to_string();
    assert!(error.contains("--load-unit per-minute"), "{error}");
}

#[test]
fn a_time_that_begins_again_or_is_no_clock_is_refused() {
    let hours = |row: i32| (row % 12, if row % 7 == 0 { 2 } else { 1 });
    let durations = |row: i32| (row * 5 % 11, 1);

    for (cells, said) in [
        (
            &hours as &dyn Fn(i32) -> (i32, i32),
            "a time in several rows",
        ),
        (&durations, "may have durations"),
    ] {
        let rows = (0..36).map(cells).map(|(at, cpu)| format!("{at},{cpu}\n"));
        let text = format!("time,cpu\n{}", rows.collect::<String>());
        let error = Measured::read(&text, "cpu").unwrap_err().to_string();
        assert!(error.contains(said), "{error}");
    }
}

#[test]
fn a_count_of_requests_needs_its_unit() {
    let typed = table("RequestCount", [&["10"], &["30"], &["20"]]);

    for text in [typed, export("value", "90")] {
        let error = Measured::read(&text, "http_requests").unwrap_err();
        assert!(error.to_string().contains("add --load-unit per-interval"));
    }
}

#[test]
fn idle_time_is_never_the_load_nor_suggested_as_a_part_of_it() {
    let text = table("Idle,System,Nice", [&["0.9,0.05,0.05"]; 3]);
    let error = Measured::read(&text, "cpu").unwrap_err().to_string();
    let advice = "--load-column System, or add up several by naming each";
    assert!(error.ends_with(advice), "{error}");

    let all = Reading {
        metric: "cpu".to_owned(),
        columns: vec!["*".to_owned()],
        ..Reading::default()
    };
    let error = read_as(&text, &all, &[]).unwrap_err();
    assert!(error.starts_with("Idle is idle time"), "{error}");
}

#[test]
fn a_row_of_jmeter_that_sums_up_others_is_no_request() {
    let of_three = "\"Number of samples in transaction : 3, number of failing samples : 0\"";
    let buy = format!("0,buy,{of_three},null");

    for (rows, expected) in [
        (&["0,a,OK,u", "0,a-0,OK,u", "3,a-1,OK,u"][..], 2),
        (
            &[
                "0,a,OK,u",
                "0,a-0,OK,u",
                "3,a-1,OK,u",
                "3,a-1-0,OK,u",
                "5,a-1-1,OK,u",
            ],
            3,
        ),
        (&["0,a,OK,u", "0,http://a/,OK,u", "3,http://a/b,OK,u"], 2),
        (&["0,step,OK,u", "9,step-1,OK,u"], 2),
        (&["0,a,OK,u", "1,b,OK,u", "2,c,OK,u", &buy], 3),
        (&[&buy], 3),
        (&["0,a,OK,u", "9,Debug Sampler,OK,null"], 1),
        (&["0,query,OK,null"], 1),
    ] {
        let rows: Vec<_> = rows
            .iter()
            .map(|it| format!("179789760000{it},9,one"))
            .collect();
        let headings = "timeStamp,label,responseMessage,URL,elapsed,threadName";
        let text = format!("{headings}\n{}", rows.join("\n"));

        assert_eq!(read_of(&text, "requests"), [(0, expected * 1000)], "{text}");
    }
}

#[test]
fn cloud_monitoring_says_what_its_values_count() {
    for (kind, values, expected) in [
        ("GAUGE", [2, 2, 2], (120, 6)),
        ("DELTA", [120, 120, 120], (120, 6)),
        ("CUMULATIVE", [240, 120, 0], (60, 4)),
    ] {
        let points = [2, 1, 0].into_iter().zip(values).map(|(minute, value)| {
            let time = format!("2026-12-22T10:0{minute}:00Z");
            json!({"interval": {"endTime": time}, "value": {"int64Value": value.to_string()}})
        });
        let metric = json!({"type": "example.com/topic/sent"});
        let points: Vec<_> = points.collect();
        let series =
            json!({"metric": metric, "metricKind": kind, "valueType": "INT64", "points": points});
        let text = json!({"timeSeries": [series]}).to_string();

        for reading in [Reading::default(), arrivals()] {
            assert_eq!(read_as(&text, &reading, &[]), Ok(expected), "{kind}");
        }
    }
}
