//! Finds and reads the XML of a sheet. calamine keeps its path private, so this follows the same
//! relationships (`Xlsx::read_package_relationships` and `read_workbook`).

use super::copies::Archive;
use super::damaged;
use quick_xml::events::{BytesStart, Event};
use quick_xml::{Reader, XmlVersion};
use std::collections::BTreeMap;
use std::io::BufReader;
use submitter_core::input::SheetProblem;

/// Where the sheets are in the archive.
#[derive(Debug)]
pub(super) struct SheetPaths {
    folder: String,
    /// The id of a relationship, by the sheet's name.
    ids: BTreeMap<String, String>,
    targets: BTreeMap<String, String>,
}

impl SheetPaths {
    pub(super) fn of(archive: &mut Archive<'_>) -> Result<Self, SheetProblem> {
        let parts = pairs(archive, "_rels/.rels", "Relationship", ["Type", "Target"])?;
        let list = parts
            .iter()
            .find(|(kind, _)| kind.ends_with("/officeDocument"));
        let (_, list) = list.ok_or_else(|| damaged("it has no list of sheets"))?;
        let list = list.trim_start_matches('/');

        let (folder, name) = list.split_at(list.rfind('/').map_or(0, |at| at + 1));
        let relationships = format!("{folder}_rels/{name}.rels");
        Ok(Self {
            folder: folder.to_owned(),
            ids: pairs(archive, list, "sheet", ["name", "id"])?,
            targets: pairs(archive, &relationships, "Relationship", ["Id", "Target"])?,
        })
    }

    pub(super) fn get(&self, sheet: &str) -> Result<String, SheetProblem> {
        let target = self.ids.get(sheet).and_then(|id| self.targets.get(id));
        let target = target.ok_or_else(|| damaged("a sheet cannot be found"))?;
        Ok(match target.strip_prefix('/') {
            Some(absolute) => absolute.to_owned(),
            None => format!("{}{target}", self.folder),
        })
    }
}

/// Maps one attribute of the elements with this tag to another. The first of equal keys counts.
fn pairs(
    archive: &mut Archive<'_>,
    path: &str,
    tag: &str,
    [key, value]: [&str; 2],
) -> Result<BTreeMap<String, String>, SheetProblem> {
    let mut pairs = BTreeMap::new();
    each_element(archive, path, |element| {
        if element.local_name().as_ref() == tag
            && let Some((key, value)) = attribute(element, key).zip(attribute(element, value))
        {
            pairs.entry(key).or_insert(value);
        }
        Ok(())
    })?;
    Ok(pairs)
}

/// Reads a part as a stream. Like calamine, it ignores the case of the path and takes `\` for `/`.
pub(super) fn each_element(
    archive: &mut Archive<'_>,
    path: &str,
    mut visit: impl FnMut(&BytesStart<'_>) -> Result<(), SheetProblem>,
) -> Result<(), SheetProblem> {
    let is_part = |index: &usize| {
        archive.by_index_data(*index).is_ok_and(|part| {
            let name = String::from_utf8_lossy(part.name_raw()).replace('\\', "/");
            name.trim_start_matches('/').eq_ignore_ascii_case(path)
        })
    };
    let exact = archive.index_for_name(path);
    let index = exact.or_else(|| (0..archive.len()).find(is_part));
    let index = index.ok_or_else(|| damaged("a part is missing"))?;

    let part = archive.by_index(index).map_err(damaged)?;
    let mut xml = Reader::from_reader(BufReader::new(part));
    xml.config_mut().check_end_names = false;
    let mut buffer = Vec::new();
    loop {
        match xml.read_event_into(&mut buffer).map_err(damaged)? {
            Event::Start(element) | Event::Empty(element) => visit(&element)?,
            Event::Eof => return Ok(()),
            _ => {}
        }
        buffer.clear();
    }
}

/// The value of an attribute in any namespace.
pub(super) fn attribute(element: &BytesStart<'_>, name: &str) -> Option<String> {
    let mut attributes = element.attributes();
    let mut attributes = attributes.with_checks(false).map_while(Result::ok);
    let found = attributes.find(|one| one.key.local_name().as_ref() == name)?;
    let value = found.normalized_value(XmlVersion::Implicit1_0).ok()?;
    Some(value.into_owned())
}
