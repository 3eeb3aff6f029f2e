//! Finds the virtual machines that Terraform spreads over zones or subnets.
//!
//! The files are scanned by line, since those for Terraform 0.11 are often not valid HCL 2.

use crate::census::statements::is_comment;

/// Endings of the resource types that create machines.
const TYPES: [&str; 12] = [
    "_instance",
    "_instance_v2",
    "_instance_request",
    "_instance_from_template",
    "_instance_group_manager",
    "_autoscaling_group",
    "_virtual_machine",
    "_virtual_machine_scale_set",
    "_droplet",
    "_server",
    "_fleet",
    "_fleet_request",
];
/// Words in the types of managed databases, which have such endings too.
const DATABASES: [&str; 5] = ["db_", "sql", "rds_", "redis", "database"];
/// Words in the sources of modules that create machines.
const MODULES: [&str; 5] = ["instance", "autoscaling", "ec2", "compute", "virtual-machine"];
/// Arguments that place one machine.
const PLACES: [&str; 9] = [
    "availability_zone",
    "availability_domain",
    "zone",
    "subnet_id",
    "subnetwork",
    "vswitch_id",
    "location",
    "region",
    "datacenter",
];
/// Arguments that list the places of a group of machines.
const LISTS: [&str; 5] =
    ["availability_zones", "vpc_zone_identifier", "zones", "distribution_policy_zones", "subnet_ids"];

/// A top-level argument or one of a nested block, with its value on one line.
struct Argument<'a> {
    line: usize,
    key: &'a str,
    value: String,
}

/// A top-level block.
struct Block<'a> {
    file: &'a str,
    line: usize,
    /// Its keyword and labels.
    header: Vec<&'a str>,
    arguments: Vec<Argument<'a>>,
}

impl Block<'_> {
    fn is_named_for_brokers(&self) -> bool {
        self.header.iter().any(|word| ["kafka", "broker"].iter().any(|name| word.to_lowercase().contains(name)))
    }

    fn creates_machines(&self) -> bool {
        let is_of_machines =
            |it: &Argument<'_>| it.key == "source" && MODULES.iter().any(|word| it.value.contains(word));
        match self.header[..] {
            ["resource", kind, ..] => {
                TYPES.iter().any(|end| kind.ends_with(end)) && !DATABASES.iter().any(|word| kind.contains(word))
            }
            ["module", ..] => self.is_named_for_brokers() || self.arguments.iter().any(is_of_machines),
            _ => false,
        }
    }

    /// Returns the line that may give its machines different places.
    fn spreading_line(&self) -> Option<usize> {
        let spreads = |Argument { key, value, .. }: &&Argument<'_>| {
            let is_indexed = ["count.index", "each.key", "each.value"].iter().any(|word| value.contains(word));
            // Terraform 0.11 flattens `["${var.subnets}"]`, so only a literal or one resource's id is a single place.
            let item = value.strip_prefix('[').map(|list| list.trim_end_matches([']', ',', ' ', '"', '}']));
            let is_single = item.is_some_and(|item| {
                let is_id = item.rsplit('.').next() == Some("id");
                let is_literal = item.trim_start().starts_with('"') && !item.contains("${");
                !item.contains([',', '*']) && (is_id || is_literal)
            });
            PLACES.contains(key) && is_indexed || LISTS.contains(key) && (is_indexed || !is_single)
        };
        // A regional group uses three zones by default.
        let is_regional = self.header.get(1).is_some_and(|kind| kind.contains("_region_instance_group"));
        self.arguments.iter().find(spreads).map(|argument| argument.line).or(is_regional.then_some(self.line))
    }
}

/// Returns the file and line that spread machines over several places, preferring machines named for brokers.
pub(crate) fn spreading_line<'a>(files: &[(&'a str, &'a str)]) -> Option<(&'a str, usize)> {
    let all = files.iter().flat_map(|(file, text)| blocks(file, text));
    let (brokers, others): (Vec<_>, Vec<_>) =
        all.filter(Block::creates_machines).partition(Block::is_named_for_brokers);
    let first = |blocks: &[Block<'a>]| blocks.iter().find_map(|block| Some((block.file, block.spreading_line()?)));

    // Each broker may also have a resource of its own.
    let arguments = brokers.iter().flat_map(|block| block.arguments.iter().map(|argument| (block.file, argument)));
    let places = Vec::from_iter(arguments.filter(|(_, argument)| PLACES.contains(&argument.key)));
    let differing =
        places.iter().find(|(_, own)| places.iter().any(|(_, it)| it.key == own.key && it.value != own.value));

    first(&brokers).or(differing.map(|(file, argument)| (*file, argument.line))).or_else(|| first(&others))
}

fn blocks<'a>(file: &'a str, text: &'a str) -> Vec<Block<'a>> {
    let mut blocks: Vec<Block<'a>> = Vec::new();
    let mut lines = (1..).zip(text.lines()).filter(|(_, line)| !is_comment(line));
    while let Some((line, code)) = lines.next() {
        let header = Vec::from_iter(code.split([' ', '\t', '"', '{']).filter(|word| !word.is_empty()));
        let keywords = ["resource", "module", "data", "variable", "output", "locals", "provider", "terraform"];
        if header.first().is_some_and(|word| keywords.contains(word)) && code.contains('{') && !code.contains('=') {
            blocks.push(Block { file, line, header, arguments: Vec::new() });
        } else if let (Some(block), Some((key, value))) = (blocks.last_mut(), code.split_once('=')) {
            let key = key.trim();
            let uncommented = |code: &'a str| code.split('#').next().unwrap_or(code).trim();
            let mut value = uncommented(value).to_owned();
            let is_open = |value: &str| value.matches(['(', '[']).count() > value.matches([')', ']']).count();
            while (PLACES.contains(&key) || LISTS.contains(&key))
                && is_open(&value)
                && let Some((_, more)) = lines.next()
            {
                value += uncommented(more);
            }
            block.arguments.push(Argument { line, key, value });
        }
    }
    blocks
}

#[test]
fn only_machines_in_several_places_are_found() {
    let other = "zone = \"a\"\n}\nresource \"aws_instance\" \"kafka2\" {\nzone = \"b\"";
    for (kind, body, is_found) in [
        ("aws_instance", "subnet_id = element(\n  var.subnets,\n  count.index\n)", true),
        ("google_compute_instance", "zone = each.value", true),
        ("aws_autoscaling_group", "vpc_zone_identifier = [\"${var.subnets}\"]", true),
        ("aws_autoscaling_group", "vpc_zone_identifier = [\n  aws_subnet.a.id,\n  aws_subnet.b.id,\n]", true),
        ("aws_instance", other, true),
        ("aws_autoscaling_group", "vpc_zone_identifier = [aws_subnet.a.id]", false),
        ("aws_autoscaling_group", "availability_zones = [\"eu-west-1a\"]", false),
        ("aws_instance", "subnet_id = var.subnet\n# zone = var.zones[count.index]", false),
        ("aws_subnet", "availability_zone = var.zones[count.index]", false),
        ("aws_db_instance", "availability_zone = var.zones[count.index]", false),
    ] {
        let text = format!("resource \"{kind}\" \"kafka\" {{\n{body}\n}}\n");
        assert_eq!(spreading_line(&[("a.tf", &text)]), is_found.then_some(("a.tf", 2)), "{text}");
    }
}
