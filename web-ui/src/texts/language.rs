//! Languages of the pages, and which of them this browser wants.

use crate::browser;

/// Key in localStorage.
const SAVED_AS: &str = "manyhands.language";
/// Extension of a locale for the digits 0 to 9. Fractions in tables and typed numbers have those.
const LATIN_DIGITS: &str = "-u-nu-latn";
/// Last letter of the Latin alphabets of Europe.
const LAST_LATIN: char = '\u{24f}';

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Language {
    English,
    /// Simplified Chinese.
    Chinese,
}

/// Fluent files that are part of the module, one for each page.
pub(super) type Files = &'static [&'static str];

macro_rules! files {
    ($folder:literal, $($name:literal),+) => {
        &[$(include_str!(concat!("../../locales/", $folder, "/", $name, ".ftl"))),+]
    };
}

/// The files with the texts of the first part of the module (`crate::parts`). A test finds texts
/// that are missing there.
macro_rules! first_files {
    ($folder:literal) => {
        files!($folder, "shell", "common", "home", "error")
    };
}

macro_rules! later_files {
    ($folder:literal) => {
        files!(
            $folder,
            "submit",
            "job",
            "again",
            "jobs",
            "data",
            "standing",
            "entry",
            "status",
            "storage",
            "me",
            "help",
            "admin",
            "study",
            "editor",
            "sheet",
            "policy",
            "waiting",
            "ledger",
            "project",
            "types",
            "audience",
            "access",
            "correction"
        )
    };
}

impl Language {
    /// In the order of the menu.
    pub(crate) const ALL: [Self; 2] = [Self::English, Self::Chinese];

    /// BCP 47 tag.
    pub(crate) const fn tag(self) -> &'static str {
        match self {
            Self::English => "en",
            Self::Chinese => "zh-CN",
        }
    }

    /// Locale for numbers and times on pages in this language: the user's first one, such as
    /// `de-DE`. If the pages have that language and the user chose this one instead, the first of
    /// this one.
    pub(super) fn locale(self) -> String {
        let wanted = browser::window().navigator().languages();
        self.locale_among(wanted.iter().filter_map(|tag| tag.as_string()))
    }

    fn locale_among(self, wanted: impl Iterator<Item = String>) -> String {
        let found = wanted.enumerate().find(|(place, tag)| {
            Self::of_tag(tag).map_or(*place == 0, |language| language == self) && is_plain_tag(tag)
        });
        found.map_or_else(|| self.tag().to_owned(), |(_, tag)| tag) + LATIN_DIGITS
    }

    /// Name of the language, in that language.
    pub(crate) const fn own_name(self) -> &'static str {
        match self {
            Self::English => "English",
            Self::Chinese => "中文",
        }
    }

    /// Says in this language that its texts could not be loaded, so it cannot be one of them.
    /// `None` for a language that is part of the module.
    pub(crate) const fn not_loaded_message(self) -> Option<&'static str> {
        match self {
            Self::English => None,
            Self::Chinese => Some("无法从服务器加载中文页面。请检查网络连接，然后重试。"),
        }
    }

    /// Plural category of a number, as Unicode's CLDR defines and names it.
    pub(super) fn plural_category(self, number: f64) -> &'static str {
        match (self, number.abs()) {
            (Self::English, 1.0) => "one",
            (Self::English | Self::Chinese, _) => "other",
        }
    }

    /// The files in the first part of this module. Those of other languages than English are
    /// fetched when they are needed ([`super::fetched`]).
    pub(super) const fn files(self) -> Files {
        match self {
            Self::English => first_files!("en"),
            #[cfg(test)]
            Self::Chinese => first_files!("zh-CN"),
            #[cfg(not(test))]
            Self::Chinese => &[],
        }
    }

    /// The files in later parts. Code of the first part must not call this.
    pub(super) const fn later_files(self) -> Files {
        match self {
            Self::English => later_files!("en"),
            #[cfg(test)]
            Self::Chinese => later_files!("zh-CN"),
            #[cfg(not(test))]
            Self::Chinese => &[],
        }
    }

    /// Language of a BCP 47 tag. `None` if the pages do not have it.
    fn of_tag(tag: &str) -> Option<Self> {
        let primary = tag.split('-').next().unwrap_or_default();
        match primary.to_ascii_lowercase().as_str() {
            "en" => Some(Self::English),
            "zh" => Some(Self::Chinese),
            _ => None,
        }
    }

    /// The saved choice, else the first language of the user that the pages have, else English. A
    /// card has chosen its language already.
    pub(crate) fn of_browser() -> Self {
        let saved = match browser::card_project() {
            Some(_) => browser::root_attribute("lang"),
            None => browser::saved(SAVED_AS),
        };
        let saved = saved.and_then(|tag| Self::of_tag(&tag));
        let wanted = || {
            let tags = browser::window().navigator().languages();
            tags.iter().find_map(|tag| Self::of_tag(&tag.as_string()?))
        };
        saved.or_else(wanted).unwrap_or(Self::English)
    }

    pub(super) fn keep(self) {
        browser::save(SAVED_AS, self.tag());
    }
}

/// `lang` for the words of a program or of its author, which pages do not translate: English,
/// unless they have other letters than Latin ones.
pub(crate) fn lang_of_words(words: &str) -> Option<&'static str> {
    let mut letters = words.chars().filter(|char| char.is_alphabetic());
    letters
        .all(|letter| letter <= LAST_LATIN)
        .then_some(Language::English.tag())
}

/// Whether a tag is a language with an optional script and region (RFC 5646, section 2.1). Some
/// systems report tags that `Intl` refuses, such as `en-US@posix` and `de_DE`.
fn is_plain_tag(tag: &str) -> bool {
    let has_letters = |part: &str, count: usize| {
        part.len() == count && part.bytes().all(|byte| byte.is_ascii_alphabetic())
    };
    let is_region = |part: &str| {
        has_letters(part, 2) || (part.len() == 3 && part.bytes().all(|byte| byte.is_ascii_digit()))
    };
    let mut parts = tag.split('-').peekable();
    let language = parts.next_if(|part| has_letters(part, 2) || has_letters(part, 3));
    let _script = parts.next_if(|part| has_letters(part, 4));
    let _region = parts.next_if(|part| is_region(part));
    language.is_some() && parts.next().is_none()
}

#[cfg(test)]
mod tests {
    use super::{Language, lang_of_words};

    #[test]
    fn words_of_programs_are_english_unless_their_letters_are_others() {
        for (words, lang) in [
            ("no such column: größe", Some("en")),
            ("没有这一列：name", None),
        ] {
            assert_eq!(lang_of_words(words), lang, "{words}");
        }
    }

    #[test]
    fn numbers_and_times_are_written_as_in_the_region_of_the_user() {
        let locale = |language: Language, wanted: &[&str]| {
            language.locale_among(wanted.iter().map(|tag| (*tag).to_owned()))
        };
        for (language, wanted, expected) in [
            (Language::English, &["de-DE", "en-US"][..], "de-DE"),
            (Language::English, &["zh-CN", "de", "en-GB"], "en-GB"),
            (Language::Chinese, &["en-GB", "zh-SG"], "zh-SG"),
            (Language::Chinese, &["en-GB"], "zh-CN"),
            (Language::English, &["en-US@posix"], "en"),
            (Language::English, &["de_DE"], "en"),
            (Language::English, &["es-419"], "es-419"),
            (Language::Chinese, &["zh-Hans-SG"], "zh-Hans-SG"),
            (Language::English, &["en-", "en-GB"], "en-GB"),
        ] {
            assert_eq!(locale(language, wanted), format!("{expected}-u-nu-latn"));
        }
    }

    #[test]
    fn a_tag_of_any_region_finds_its_language_and_others_none() {
        for (tag, language) in [
            ("en", Some(Language::English)),
            ("en-GB", Some(Language::English)),
            ("zh-Hans-SG", Some(Language::Chinese)),
            ("ZH-cn", Some(Language::Chinese)),
            ("de-DE", None),
            ("", None),
        ] {
            assert_eq!(Language::of_tag(tag), language, "{tag:?}");
        }
    }
}
