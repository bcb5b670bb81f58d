//! The languages of the manual, and the words around a guide in each.

/// A translation of `NAME.md` is called `NAME.zh-CN.md`.
const TRANSLATED: &str = ".zh-CN";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Language {
    English,
    /// Simplified Chinese. Only some guides are translated.
    Chinese,
}

pub(super) struct Words {
    /// The site's labels, in Fluent's format.
    labels: &'static str,
    /// The name of the language, in that language.
    pub(super) own_name: &'static str,
    pub(super) manual: &'static str,
    /// The addresses and labels of the sidebar's first links.
    pub(super) shortcuts: &'static [(&'static str, &'static str)],
    pub(super) on_this_page: &'static str,
    pub(super) search_field: &'static str,
    pub(super) search_title: &'static str,
    pub(super) nothing_found: &'static str,
    pub(super) query_too_long: &'static str,
}

const ENGLISH: Words = Words {
    labels: include_str!("../../../../web-ui/locales/en/shell.ftl"),
    own_name: "English",
    manual: "Manual",
    shortcuts: &[
        ("/docs/README.md", "Start here"),
        ("/docs/tutorial.md", "Tutorial"),
        ("/docs/index.html", "API explorer"),
    ],
    on_this_page: "On this page",
    search_field: "Search the manual",
    search_title: "Search",
    nothing_found: "Nothing was found. Try other words.",
    query_too_long: "Search for fewer words.",
};

const CHINESE: Words = Words {
    labels: include_str!("../../../../web-ui/locales/zh-CN/shell.ftl"),
    own_name: "中文",
    manual: "手册",
    shortcuts: &[("/docs/README.zh-CN.md", "从这里开始")],
    on_this_page: "本页内容",
    search_field: "搜索手册",
    search_title: "搜索",
    nothing_found: "没有找到相关内容。请换个说法，或改用英文关键词：手册的大部分内容只有英文版。",
    query_too_long: "关键词太多，请删去一些再搜索。",
};

impl Language {
    /// The language of the page at this address.
    pub(super) fn of(path: &str) -> Self {
        if path.contains(TRANSLATED) {
            Self::Chinese
        } else {
            Self::English
        }
    }

    /// BCP 47 tag.
    pub(super) const fn tag(self) -> &'static str {
        match self {
            Self::English => "en",
            Self::Chinese => "zh-CN",
        }
    }

    pub(super) const fn other(self) -> Self {
        match self {
            Self::English => Self::Chinese,
            Self::Chinese => Self::English,
        }
    }

    /// The address that the page at `path` has in this language, if it is translated.
    pub(super) fn address(self, path: &str) -> String {
        let original = path.replace(TRANSLATED, "");
        match (self, original.strip_suffix(".md")) {
            (Self::English, _) => original,
            (Self::Chinese, Some(name)) => format!("{name}{TRANSLATED}.md"),
            (Self::Chinese, None) => format!("{original}{TRANSLATED}"),
        }
    }

    pub(super) const fn words(self) -> &'static Words {
        match self {
            Self::English => &ENGLISH,
            Self::Chinese => &CHINESE,
        }
    }

    /// One of the site's labels.
    pub(super) fn label(self, key: &str) -> &'static str {
        let lines = self.words().labels.lines();
        let mut labels = lines.filter_map(|line| line.split_once(" = "));
        let found = labels.find(|(name, _)| *name == key);
        found.map_or("", |(_, label)| label)
    }
}
