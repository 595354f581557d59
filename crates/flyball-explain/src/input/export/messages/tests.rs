//! Errors as Go's libraries and KEDA's scalers word them.

use super::*;

#[test]
fn an_error_keeps_all_but_its_credentials_and_addresses() {
    for (error, expected) in [
        (
            "http://me:pw@prom.bank.example:9090/api/v1/query?query=up: dial tcp 10.4.7.19:9090: i/o timeout",
            "http://[hidden]@[address]:9090/api/v1/query: dial tcp [address]:9090: i/o timeout",
        ),
        (
            r#"Get "http://mq:15672/api/queues/shop/mail": dial tcp: lookup mq on 10.96.0.10:53: no such host"#,
            r#"Get "http://[address]:15672": dial tcp: lookup [address] on [address]:53: no such host"#,
        ),
        (
            r#"parse "amqp://me:p/w d@mq/": invalid port ":p" after host"#,
            r#"parse "amqp://[hidden]@[address]": invalid port ":[hidden]" after host"#,
        ),
        (
            "redis://:p@w@a:1,b:6379/0, then https://sqs.example/4711/mail?X-Amz-Algorithm=a.",
            "redis://[hidden]@[address]:6379, then https://[address].",
        ),
        (
            "dial tcp: address :pw@cache:6379: too many colons in address",
            "dial tcp: address [hidden]@[address]:6379: too many colons in address",
        ),
        (
            "Data Source=db.example,1433;Initial Catalog=shop",
            "Data Source=[address],1433;Initial Catalog=shop",
        ),
        (
            "10.4.5.6:5432 (primary): dial error",
            "[address]:5432 ([address]): dial error",
        ),
        (
            "Servers: [{ Addr: mongo:27017, Type: Unknown }]",
            "Servers: [{ Addr: [address]:27017, Type: Unknown }]",
        ),
        (
            "invalid DSN me:p/w@tcp(db:3306)/shop",
            "invalid DSN [hidden]@tcp([address]:3306)/shop",
        ),
        (
            "failed to connect to `host=db user=me password='p w' database=shop`: timeout",
            "failed to connect to `host=[address] user=[hidden] password=[hidden] database=shop`: timeout",
        ),
        (
            "Endpoint=sb://a.servicebus.windows.net/;SharedAccessKeyName=keda;SharedAccessKey=a+b=",
            "Endpoint=sb://[address]",
        ),
        (
            "Server=db;User Id=me;Pwd=pw;AccountKey=a+b==",
            "Server=[address];User Id=[hidden];Pwd=[hidden];AccountKey=[hidden]",
        ),
        (
            r#"401: {"client_secret": "pw", "code":401}"#,
            r#"401: {"client_secret": "[hidden]", "code":401}"#,
        ),
        (
            "header Bearer a1b2c3d4, Basic bWUpwWQ, password: otter-41, eyJa.eyJb.c, AKIAAAAAAAAAAAAAAAAA",
            "header Bearer [hidden], Basic [hidden], password: [hidden], [hidden], [hidden]",
        ),
        (
            "request to metrics.example.com/v1/query failed; Get \"mq.example.com/queues\", then prom.example.com:9090/api/v1/query?query=a",
            "request to [address] failed; Get \"[address]\", then [address]:9090/api/v1/query",
        ),
        (
            "x509: certificate is valid for a.bank.example, b, not mq",
            "x509: certificate is valid for [address], not [address]",
        ),
        (
            "read tcp [fd00::7]:4711->10.0.0.2:53: reset by fd00::8",
            "read tcp [address]:4711->[address]:53: reset by [address]",
        ),
        (
            "dial tcp redis:6379: refused; can't connect to db.bank.example; kafka.bank.example:9092 and mq.shop.svc are down",
            "dial tcp [address]:6379: refused; can't connect to [address]; [address]:9092 and [address] are down",
        ),
    ] {
        assert_eq!(without_secrets(error), expected);
        assert_eq!(without_secrets(expected), expected);
    }
}

#[test]
fn what_only_looks_like_a_credential_or_an_address_stays() {
    for message in [
        "no nvidia.com/gpu for deployments.apps/web in version \"example.com/v1\" with app.kubernetes.io/name",
        "dial tcp 127.0.0.1:6379, [::1]:6379 and http://localhost:80/apis/a/v1: connection refused",
        "the server could not find the requested resource (get pods.metrics.k8s.io)",
        r#"deployments/scale.apps "web" not found; no matches for kind "Rollout" in group "argoproj.io""#,
        r#"User "system:serviceaccount:a:b" or "me@example.com" cannot get resource "pods""#,
        "unable to get external metric shop/pubsub.googleapis.com|subscription|num_undelivered_messages/nil",
        "&LabelSelector{MatchLabels:map[string]string{scaledobject.keda.sh/name: web,},MatchExpressions:[]LabelSelectorRequirement{},}",
        "unable to get metric job:requests:rate5m: no metrics returned from custom metrics API",
        "exceeded quota: team, requested: requests.cpu=500m, used: requests.cpu=3.5",
        "the schedule requires at least 5 until 2026-03-01T12:30:00Z; paused at 12:30",
        "invalid token: expired; credentials: NoCredentialProviders; token /var/run/token2",
        r#"secret "rabbit-v2" not found; DNS lookup failed: horizontal.go:275"#,
        r#"admission webhook "validate.kyverno.svc" denied the change to spec.replicas"#,
    ] {
        assert_eq!(without_secrets(message), message);
    }
}

#[test]
fn a_log_keeps_the_addresses() {
    assert_eq!(
        without_credentials("Get https://me:pw@prom:9090/?key=a&query=up: EOF"),
        "Get https://[hidden]@prom:9090/?[hidden]: EOF"
    );
}

#[test]
fn each_message_of_an_object_is_cleaned() {
    let conditions = json!([{"message": r#"Get "http://private""#}]);
    let mut object = json!({
        "message": "http://private",
        "note": "http://private",
        "metadata": {"annotations": {CONDITIONS: conditions.to_string()}},
        "status": {"conditions": conditions},
    });

    clean_object(&mut object);

    assert_eq!(object.to_string().matches("http://[address]").count(), 4);
}

#[test]
fn a_line_of_a_manifest_keeps_all_but_its_credentials() {
    for (line, expected) in [
        ("  password: correct horse\n", "  password: [hidden]\n"),
        (
            "{host: 'amqp://me:otter@mq/', value: '5'}",
            "{host: 'amqp://[hidden]@mq/', value: '5'}",
        ),
        (
            r#"{"apiKey":"a\"b","maxReplicas":3}"#,
            r#"{"apiKey":[hidden],"maxReplicas":3}"#,
        ),
        (
            "env: [{name: DB_PASSWORD, value: otter}], max: 3",
            "env: [{name: DB_PASSWORD, value: [hidden]}], max: 3",
        ),
        (
            "{passwordFromEnv: DB, secretKeyRef: {key: a}}",
            "{passwordFromEnv: DB, secretKeyRef: {key: a}}",
        ),
    ] {
        assert_eq!(line_without_credentials(line), expected);
    }
}
