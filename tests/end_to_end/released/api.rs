//! Every path, parameter and field of the released HTTP API is there, and answers have no values
//! that released clients would refuse.

use crate::http::unknown_values::{enums_in_answers, present_document, values_of};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::rc::Rc;

const FIRST: &str = include_str!("../../released/openapi.json");
const SECOND: &str = include_str!("../../released/openapi-2.json");
const THIRD: &str = include_str!("../../released/openapi-3.json");
const FOURTH: &str = include_str!("../../released/openapi-4.json");
const FIFTH: &str = include_str!("../../released/openapi-5.json");
const SIXTH: &str = include_str!("../../released/openapi-6.json");

/// The side that sends a value. It decides which changes of required fields are compatible.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Sent {
    ByClient,
    ByServer,
}

/// Two documents and the incompatibilities of the newer one.
struct Comparison {
    old: Rc<Value>,
    new: Rc<Value>,
    /// Operations whose bodies the old document described wrongly.
    wrong_then: &'static [&'static str],
    faults: BTreeSet<String>,
    /// Pairs of schemas that were compared already, because schemas may contain themselves.
    seen: BTreeSet<(String, String)>,
    fields: usize,
}

fn resolve<'a>(document: &'a Value, mut schema: &'a Value) -> &'a Value {
    while let Some(reference) = schema["$ref"].as_str() {
        let pointer = reference
            .strip_prefix('#')
            .expect("a schema of the document");
        schema = document.pointer(pointer).expect("the schema is there");
    }
    schema
}

fn list(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

/// The alternatives of a schema but `null`; a schema without alternatives is its only one.
fn alternatives<'a>(document: &'a Value, schema: &'a Value) -> Vec<&'a Value> {
    let schema = resolve(document, schema);
    let all = ["oneOf", "anyOf", "allOf"].map(|name| list(&schema[name]));
    let all = all.into_iter().flatten();
    let all: Vec<_> = all.filter(|one| one["type"] != "null").collect();
    if all.is_empty() {
        return vec![schema];
    }
    let nested = all.into_iter().map(|one| alternatives(document, one));
    nested.flatten().collect()
}

impl Comparison {
    fn schemas(&mut self, place: &str, old: &Value, new: &Value, sent: Sent) {
        let pair = (old.to_string(), new.to_string());
        if !self.seen.insert(pair) {
            return;
        }
        let (old_document, new_document) = (Rc::clone(&self.old), Rc::clone(&self.new));
        let then = alternatives(&old_document, old);
        let now = alternatives(&new_document, new);
        for then in &then {
            for (name, field) in then["properties"].as_object().into_iter().flatten() {
                self.fields += 1;
                let place = format!("{place}.{name}");
                let found = now.iter().filter_map(|now| now["properties"].get(name));
                let found: Vec<&Value> = found.collect();
                if found.is_empty() {
                    self.faults.insert(format!("{place} is gone"));
                } else {
                    self.schemas(&place, field, &json!({ "anyOf": found }), sent);
                }
            }
            for value in list(&then["enum"]) {
                let is_known = now.iter().any(|now| {
                    let any = now["enum"].is_null() && now["const"].is_null();
                    any || &now["const"] == value || list(&now["enum"]).any(|one| one == value)
                });
                if !is_known {
                    self.faults
                        .insert(format!("{place} has no value {value} now"));
                }
            }
            if let Some(items) = then.get("items") {
                let place = format!("{place}[]");
                match now.iter().find_map(|now| now.get("items")) {
                    Some(now) => self.schemas(&place, items, now, sent),
                    None => _ = self.faults.insert(format!("{place} is no list now")),
                }
            }
        }
        let needed = |schemas: &[&Value]| -> BTreeSet<String> {
            let names = schemas.iter().flat_map(|schema| list(&schema["required"]));
            names
                .filter_map(|name| name.as_str().map(str::to_owned))
                .collect()
        };
        // If there are alternatives, only one of them may require a field.
        if then.len() == 1 && now.len() == 1 {
            let (then, now) = (needed(&then), needed(&now));
            let (more, fault) = match sent {
                Sent::ByClient => (now.difference(&then), "is needed now"),
                Sent::ByServer => (then.difference(&now), "may be missing now"),
            };
            let more = more.map(|name| format!("{place}.{name} {fault}"));
            self.faults.extend(more);
        }
    }

    fn content(&mut self, place: &str, old: &Value, new: &Value, sent: Sent) {
        for (kind, old) in old["content"].as_object().into_iter().flatten() {
            // Bytes were described as lists of numbers.
            if ["application/octet-stream", "application/wasm"].contains(&kind.as_str()) {
                continue;
            }
            // Errors were always sent as problem+json, and described as plain JSON.
            let new = [kind.as_str(), "application/problem+json"]
                .iter()
                .find_map(|kind| new["content"].get(*kind));
            match new {
                Some(new) => self.schemas(place, &old["schema"], &new["schema"], sent),
                None => _ = self.faults.insert(format!("{place} has no {kind} now")),
            }
        }
    }

    fn operation(&mut self, place: &str, old: &Value, new: &Value) {
        for parameter in list(&old["parameters"]) {
            let (name, at) = (&parameter["name"], &parameter["in"]);
            let is_there = |now: &&Value| &now["name"] == name && &now["in"] == at;
            if !list(&new["parameters"]).any(|now| is_there(&now)) {
                self.faults
                    .insert(format!("{place}: the parameter {name} is gone"));
            }
        }
        for parameter in list(&new["parameters"]).filter(|new| new["required"] == true) {
            let (name, at) = (&parameter["name"], &parameter["in"]);
            let was_needed = list(&old["parameters"])
                .any(|old| &old["name"] == name && &old["in"] == at && old["required"] == true);
            if !was_needed {
                self.faults
                    .insert(format!("{place}: the parameter {name} is needed now"));
            }
        }
        if self.wrong_then.contains(&place) {
            return;
        }
        let (old_body, new_body) = (&old["requestBody"], &new["requestBody"]);
        if !old_body.is_null() {
            self.content(
                &format!("{place} request"),
                old_body,
                new_body,
                Sent::ByClient,
            );
        }
        for (status, old) in old["responses"].as_object().into_iter().flatten() {
            match new["responses"].get(status) {
                Some(new) => {
                    self.content(&format!("{place} {status}"), old, new, Sent::ByServer);
                }
                None if status.starts_with('2') => {
                    self.faults
                        .insert(format!("{place} does not answer {status} now"));
                }
                None => {}
            }
        }
    }
}

#[test]
fn nothing_of_the_released_api_is_gone() {
    // `status` had the schema of a task's status.
    assert_nothing_is_gone(FIRST, &["get /api/v1/status"]);
    assert_nothing_is_gone(SECOND, &[]);
    assert_nothing_is_gone(THIRD, &[]);
    assert_nothing_is_gone(FOURTH, &[]);
    assert_nothing_is_gone(FIFTH, &[]);
    assert_nothing_is_gone(SIXTH, &[]);
}

/// Clients up to version 0.6.0 refuse a whole answer that has a value which they do not know.
#[test]
fn no_enum_in_a_released_answer_has_a_new_value() {
    /// Those clients read any value of these.
    const TOLERANT: [&str; 4] = ["BehindCause", "Obstacle", "VerdictReason", "VerdictRemedy"];

    let released: Value = serde_json::from_str(SIXTH).unwrap();
    let present = present_document();
    let mut names = enums_in_answers(&released);
    names.retain(|name| !TOLERANT.contains(&name.as_str()));
    assert!(names.len() > 30, "{names:?}");
    for name in names {
        let mut new = &values_of(&present, &name) - &values_of(&released, &name);
        // What a client calls a value that it does not know. No server sends it.
        new.remove("unknown");
        assert!(new.is_empty(), "{name} has the new values {new:?}");
    }
}

fn assert_nothing_is_gone(released: &str, wrong_then: &'static [&'static str]) {
    let old: Value = serde_json::from_str(released).unwrap();
    let new = coordinator::http::document().to_json().unwrap();
    let new: Value = serde_json::from_str(&new).unwrap();
    let mut comparison = Comparison {
        old: Rc::new(old.clone()),
        new: Rc::new(new.clone()),
        wrong_then,
        faults: BTreeSet::new(),
        seen: BTreeSet::new(),
        fields: 0,
    };
    for (path, operations) in old["paths"].as_object().unwrap() {
        for (method, old) in operations.as_object().unwrap() {
            let place = format!("{method} {path}");
            match new["paths"].get(path).and_then(|now| now.get(method)) {
                Some(new) => comparison.operation(&place, old, new),
                None => _ = comparison.faults.insert(format!("{place} is gone")),
            }
        }
    }
    assert!(comparison.fields > 200, "{} fields", comparison.fields);
    let faults = Vec::from_iter(comparison.faults);
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}
