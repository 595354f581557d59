//! The results of expressions, and their cost limits.

use serde_json::json;

use super::super::Program;
use super::super::value::plain;
use super::*;

struct Object(Value);

impl Names for Object {
    fn value(&self, name: &str) -> Option<Value> {
        (name == "object").then(|| self.0.clone())
    }
}

fn run(text: &str, object: &serde_json::Value) -> (Outcome, u64) {
    Program::parse(text).unwrap().run(&Object(plain(object)))
}

#[test]
fn expressions_come_to_what_cel_go_makes_of_them() {
    let object = json!({"a": {"b": 5, "s": "abc", "none": null}, "l": [1, 2, 3], "m": {"x": 1}});
    let table = [
        ("object.a.b >= 5 && object.a.s != 'x'", Ok(true.into())),
        ("has(object.a.c) || has(object.a.s)", Ok(true.into())),
        ("has(object.a.s.t)", Ok(false.into())),
        ("object.a.c == 1", Err("no such key: c")),
        ("object.a.none.c == 1", Err("no such key: c")),
        ("object.a.c == 1 || true", Ok(true.into())),
        ("object.a.c == 1 && false", Ok(false.into())),
        ("object.a.s > 1", Err("no such overload")),
        ("object.a.s + 1", Err("no such overload")),
        ("object.l[3]", Err("index out of bounds: 3")),
        ("object.a.b / 0", Err("division by zero")),
        ("object.l.all(x, x > 0)", Ok(true.into())),
        // An error of one item is ignored if another one decides.
        ("[object.m, 1].all(x, x > 1)", Ok(false.into())),
        ("object.l.exists_one(x, x == 2)", Ok(true.into())),
        (
            "object.l.filter(x, x > 1).map(x, x * 2) == [4, 6]",
            Ok(true.into()),
        ),
        ("object.m.all(key, object.m[key] == 1)", Ok(true.into())),
        ("object.?a.?c.orValue(7)", Ok(7.into())),
        ("object.?a.?b.orValue(7)", Ok(5.into())),
        ("object[?'z'].hasValue()", Ok(false.into())),
        ("2 in object.l && !('y' in object.m)", Ok(true.into())),
        (
            "object.a.s.matches('^a.c$') && size(object.a.s) == 3",
            Ok(true.into()),
        ),
        ("sets.contains(object.l, [1, 3])", Ok(true.into())),
        ("object.l.map(sets, sets + 1) == [2, 3, 4]", Ok(true.into())),
        (
            "quantity('1Ki').isGreaterThan(quantity('1k'))",
            Ok(true.into()),
        ),
        (
            "'%d of %s'.format([object.a.b, object.a.s])",
            Ok("5 of abc".into()),
        ),
        ("object.a.b > 4 ? 'big' : object.a.c", Ok("big".into())),
        ("dyn(1.0) == 1 && {'k': 1}.k == 1", Ok(true.into())),
    ];
    for (text, expected) in table {
        let expected = expected.map_err(|why: &str| Failure::Error(why.to_owned()));
        assert_eq!(run(text, &object).0, expected, "{text}");
    }
}

#[test]
fn an_expression_stops_when_it_costs_too_much_whatever_loops_it_is_made_of() {
    let items: Vec<i64> = (0..10_000).collect();
    let object = json!({"l": items, "s": "x".repeat(100_000)});
    let table = [
        ("object.l.all(x, x >= 0)", false),
        ("size(object.l.filter(x, x > 5)) > 1", false),
        ("object.l.all(x, object.l.all(y, x + y >= 0))", true),
        ("object.l.exists(x, object.l.exists(y, x + y < 0))", true),
        ("true || object.l.map(x, object.l.map(y, x)) == []", false),
        ("object.l.map(x, object.l.map(y, x)) == [] || true", true),
        ("object.l.all(x, x in object.l)", true),
        ("object.l.all(x, object.l == object.l)", true),
        ("object.l.all(x, object.s.contains('y') || true)", true),
        ("object.l.map(x, object.s + object.s).size() > 1", true),
        ("lists.range(1000000000).size() > 1", true),
        (
            "object.l.exists(x, object.s.matches(string(x) + '$'))",
            true,
        ),
        (
            "object.l.all(x, object.l.size() > 1 && 'a'.matches('^a$'))",
            false,
        ),
        ("object.s.replace('x', object.s) != ''", true),
        ("object.l.map(x, 'x').join(object.s) != ''", true),
    ];
    for (text, too_costly) in table {
        let (outcome, cost) = run(text, &object);
        assert_eq!(
            outcome == Err(Failure::TooCostly),
            too_costly,
            "{text}: {outcome:?}"
        );
        assert_eq!(cost > CALL_COST_MAX, too_costly, "{text}: {cost}");
    }
}

/// All functions. Source: apiserver cel/environment/base.go, cel/library.
const FUNCTIONS: &str = "add asApproximateFloat asInteger bool bytes charAt cidr compareTo contains containsCIDR \
    containsIP distinct double duration dyn endsWith equivalent family find findAll first \
    flatten format getDate getDayOfMonth getDayOfWeek getDayOfYear getEscapedPath getFullYear \
    getHost getHostname getHours getMilliseconds getMinutes getMonth getPort getQuery \
    getScheme getSeconds hasValue indexOf int intersects ip isCIDR isCanonical isGlobalUnicast \
    isGreaterThan isIP isInteger isLessThan isLinkLocalMulticast isLinkLocalUnicast isLoopback \
    isQuantity isSemver isSorted isURL isUnspecified join last lastIndexOf lowerAscii major \
    masked matches max min minor named none of ofNonZeroValue or orValue patch prefixLength \
    quantity quote range replace reverse semver sign size slice sort split startsWith string \
    sub substring sum timestamp trim type uint upperAscii url validate value";

#[test]
fn a_function_that_gets_too_few_or_other_arguments_is_an_error_and_no_panic() {
    for name in FUNCTIONS.split_whitespace() {
        for arguments in ["", "null", "-1", "'é', -1, 99"] {
            for target in ["", "'é'.", "[1]."] {
                let program = Program::parse(&format!("{target}{name}({arguments})")).unwrap();
                let (_, cost) = program.run(&Nothing);
                assert!(cost > 0);
            }
        }
    }
}
