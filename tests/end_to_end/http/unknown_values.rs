//! Clients read answers in which a newer server has used a new value of an enum. The enums are
//! found in the API's description, so a new one is tested without being listed here.

use serde::de::DeserializeOwned;
use serde_json::{Map, Value, json};
use shared::api;
use std::collections::{BTreeMap, BTreeSet};

const NEW: &str = "from_a_later_version";

type Parse = fn(Value) -> serde_json::Result<()>;

fn parse<T: DeserializeOwned>(value: Value) -> serde_json::Result<()> {
    serde_json::from_value::<T>(value).map(drop)
}

/// The types with which clients read the schemas that have an enum. Each covers all that it contains.
fn parsers() -> BTreeMap<&'static str, Parse> {
    BTreeMap::from([
        ("ChainView", parse::<api::chain::ChainView> as Parse),
        ("ConnectedNodes", parse::<api::nodes::ConnectedNodes>),
        ("Deletion", parse::<api::deletions::Deletion>),
        ("Doubts", parse::<api::doubts::Doubts>),
        ("DoubtsPage", parse::<api::doubts::DoubtsPage>),
        ("Health", parse::<api::health::Health>),
        ("JobEvent", parse::<api::events::JobEvent>),
        ("JobFailures", parse::<api::public::JobFailures>),
        ("JobProgress", parse::<api::public::JobProgress>),
        ("JobView", parse::<api::jobs::JobView>),
        ("NodeView", parse::<api::nodes::NodeView>),
        ("OrderView", parse::<api::standing_jobs::StandingJobView>),
        ("Problem", parse::<api::problem::Problem>),
        ("PublicJob", parse::<api::public::PublicJob>),
        ("QuestionView", parse::<api::sums::QuestionView>),
        ("ReportView", parse::<api::sums::ReportView>),
        ("SharedInputs", parse::<api::public::SharedInputs>),
        ("SourceEvent", parse::<api::sources::SourceEvent>),
        ("SourceJob", parse::<api::sources::SourceJob>),
        ("SourceView", parse::<api::sources::SourceView>),
        ("Status", parse::<api::status::Status>),
        ("StorageView", parse::<api::storage::StorageView>),
        ("TaskLog", parse::<api::jobs::TaskLog>),
        ("TaskView", parse::<api::jobs::TaskView>),
        ("TokenCreated", parse::<api::tokens::TokenCreated>),
        ("TokenRevocation", parse::<api::tokens::TokenRevocation>),
        ("TokenView", parse::<api::tokens::TokenView>),
        ("VerdictLevel", parse::<api::verdict::Level>),
        ("VersionView", parse::<api::sources::VersionView>),
    ])
}

pub(crate) fn present_document() -> Value {
    let text = coordinator::http::document().to_json().unwrap();
    serde_json::from_str(&text).unwrap()
}

fn schema<'a>(document: &'a Value, name: &str) -> &'a Value {
    &document["components"]["schemas"][name]
}

/// The name of the schema that this one refers to.
fn reference(schema: &Value) -> Option<&str> {
    schema["$ref"].as_str()?.rsplit('/').next()
}

fn list(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

/// The alternatives of a schema, apart from `null`.
fn alternatives(schema: &Value) -> Vec<&Value> {
    let all = list(&schema["oneOf"]);
    all.filter(|one| one["type"] != "null").collect()
}

fn is_enum(schema: &Value) -> bool {
    schema["enum"].is_array() || alternatives(schema).len() > 1
}

/// The field that names a variant, if the variant has one.
fn tag_of(variant: &Value) -> Option<(&String, &Value)> {
    let mut fields = variant["properties"].as_object()?.iter();
    fields.find(|(_, field)| field["enum"].is_array())
}

/// The names of all variants of an enum.
pub(crate) fn values_of(document: &Value, name: &str) -> BTreeSet<String> {
    let schema = schema(document, name);
    let mut values = BTreeSet::new();
    for variant in alternatives(schema).into_iter().chain([schema]) {
        let tag = tag_of(variant).map_or(variant, |(_, tag)| tag);
        let names = tag.get("enum").unwrap_or(&variant["required"]);
        values.extend(list(names).map(|name| name.as_str().unwrap().to_owned()));
    }
    values
}

/// Calls `visit` with each schema that an answer can contain, and the name of the innermost named
/// one. It returns whether to look inside that schema.
fn walk_answers(document: &Value, mut visit: impl FnMut(&str, &Value) -> bool) {
    let mut open = Vec::new();
    for (path, operations) in document["paths"].as_object().unwrap() {
        for operation in operations.as_object().unwrap().values() {
            open.push((path.as_str(), &operation["responses"]));
        }
    }

    let mut seen = BTreeSet::new();
    while let Some((name, value)) = open.pop() {
        if let Some(name) = reference(value) {
            if seen.insert(name) {
                open.push((name, schema(document, name)));
            }
        } else if let Some(members) = value.as_object() {
            if visit(name, value) {
                open.extend(members.values().map(|member| (name, member)));
            }
        } else {
            open.extend(list(value).map(|item| (name, item)));
        }
    }
}

/// The names of all enums that an answer can contain.
pub(crate) fn enums_in_answers(document: &Value) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    walk_answers(document, |name, schema| {
        if is_enum(schema) {
            names.insert(name.to_owned());
        }
        true
    });
    names
}

/// Makes values for schemas.
struct Examples<'a>(&'a Value);

impl Examples<'_> {
    /// A value with all optional fields, and with only known values of enums.
    fn known(&self, of: &Value) -> Value {
        if let Some(name) = reference(of) {
            return self.known(schema(self.0, name));
        }
        if let Some(first) = alternatives(of).first() {
            return self.known(first);
        }
        if let Some(first) = list(&of["enum"]).next() {
            return first.clone();
        }
        match of["type"].get(0).unwrap_or(&of["type"]).as_str() {
            Some("object") => {
                let fields = of["properties"].as_object().into_iter().flatten();
                let fields = fields.map(|(name, field)| (name.clone(), self.known(field)));
                Value::Object(fields.collect())
            }
            // Some lists are pairs.
            Some("array") => json!([self.known(&of["items"]), self.known(&of["items"])]),
            // An id in hex, which is also valid as base64 and as text.
            Some("string") => {
                let pattern = of["pattern"].as_str().unwrap_or_default();
                let bytes = pattern.strip_prefix("^([0-9a-f]{2}){");
                let bytes = bytes.and_then(|rest| rest.strip_suffix("}$")?.parse().ok());
                json!("11".repeat(bytes.unwrap_or(32)))
            }
            Some("boolean") => json!(true),
            _ => json!(1),
        }
    }

    /// For each place of an enum in the schema, a value that has a new variant only there.
    fn with_new_variants(&self, of: &Value) -> Vec<Value> {
        if let Some(name) = reference(of) {
            return self.with_new_variants(schema(self.0, name));
        }
        if of["enum"].is_array() {
            return vec![json!(NEW)];
        }

        let mut values = Vec::new();
        let variants = alternatives(of);
        if variants.len() > 1 && variants.iter().all(|variant| tag_of(variant).is_none()) {
            values.push(json!({ NEW: { "count": 1 } }));
        }
        for variant in variants {
            values.extend(self.with_new_variants(variant));
        }
        if let Some(items) = of.get("items") {
            let items = self.with_new_variants(items);
            values.extend(items.into_iter().map(|item| json!([item])));
        }
        for (name, field) in of["properties"].as_object().unwrap_or(&Map::new()) {
            for new in self.with_new_variants(field) {
                let mut whole = self.known(of);
                whole[name] = new;
                values.push(whole);
            }
        }
        values
    }
}

#[test]
fn every_enum_in_an_answer_belongs_to_a_type_that_is_tested() {
    let parsers = parsers();
    let mut untested = BTreeSet::new();
    walk_answers(&present_document(), |name, schema| {
        // The description repeats the schema of a list's items instead of referring to it.
        let name = name.strip_prefix("Page_").unwrap_or(name);
        if parsers.contains_key(name) {
            return false;
        }
        if is_enum(schema) {
            untested.insert(name.to_owned());
        }
        true
    });
    assert!(untested.is_empty(), "add what contains {untested:?}");
}

#[test]
fn clients_read_answers_with_new_values_of_any_enum() {
    let document = present_document();
    let examples = Examples(&document);
    for (name, parse) in parsers() {
        let schema = schema(&document, name);
        let values = examples.with_new_variants(schema);
        assert!(!values.is_empty(), "{name} has no enum");
        for value in values {
            if let Err(error) = parse(value.clone()) {
                panic!("{name}: {error} in {value}");
            }
        }
    }
}

#[test]
fn requests_with_unknown_values_are_still_refused() {
    let document = present_document();
    let examples = Examples(&document);
    let requests: [(&str, Parse); 7] = [
        ("CreateToken", parse::<api::tokens::CreateToken>),
        ("OrderState", parse::<api::standing_jobs::StandingJobState>),
        ("PostOrder", parse::<api::standing_jobs::PostStandingJob>),
        ("SetPriority", parse::<api::jobs::SetPriority>),
        ("ShareInputs", parse::<api::public::ShareInputs>),
        ("SubmitJob", parse::<api::jobs::SubmitJob>),
        ("Target", parse::<api::deletions::Target>),
    ];
    for (name, parse) in requests {
        let schema = schema(&document, name);
        parse(examples.known(schema)).expect(name);
        let values = examples.with_new_variants(schema);
        assert!(!values.is_empty(), "{name} has no enum");
        for value in values {
            assert!(parse(value.clone()).is_err(), "{name} takes {value}");
        }
    }
}
