//! Finds a Strimzi `Kafka` resource that Terraform applies, as an object or as YAML in a here-document.

/// The description of such a resource.
pub(crate) const PROBLEM: &str = "this is a Strimzi `Kafka` resource inside Terraform, which is not imported";
/// The step that settles it.
pub(crate) const REMEDY: &str = "save it as YAML, for example with `kubectl get kafka,kafkanodepool,kafkatopic -A -o \
                                 yaml > kafka.yaml`, and pass that file instead";

/// Returns the line of the first such resource's `kind`.
pub(crate) fn strimzi_line(text: &str) -> Option<usize> {
    if !text.contains("kafka.strimzi.io") {
        return None;
    }
    let is_kind = |line: &str| {
        let code = line.split('#').next().unwrap_or(line).replace([' ', '\t', '"', '\''], "");
        !code.starts_with("//") && code.split([',', '{', '}']).any(|part| ["kind=Kafka", "kind:Kafka"].contains(&part))
    };
    text.lines().position(is_kind).map(|index| index + 1)
}

#[test]
fn only_the_resource_of_a_cluster_is_found() {
    for (line, is_found) in [
        ("  kind: Kafka", true),
        ("  \"kind\" = \"Kafka\" # the cluster", true),
        ("manifest = { kind = \"Kafka\", spec = {} }", true),
        ("  kind: KafkaTopic", false),
        ("# kind: Kafka", false),
    ] {
        assert_eq!(strimzi_line(&format!("kafka.strimzi.io/v1beta2\n{line}")), is_found.then_some(2), "{line}");
    }
}
