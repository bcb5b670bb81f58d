//! Codes of the advice that names a flag. Pages have their own text for each code.
//!
//! Published programs can only send text, so a hint travels as its exact words.

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Hint {
    /// A missing module is not in the standard library.
    AddPackage,
    AddFiles,
    UseSweep,
    MoveReduce,
    BundlePackages,
    ChooseType,
}

impl Hint {
    const ALL: [Self; 6] = [
        Self::AddPackage,
        Self::AddFiles,
        Self::UseSweep,
        Self::MoveReduce,
        Self::BundlePackages,
        Self::ChooseType,
    ];

    /// The advice for the command line. These words must not change.
    pub const fn words(self) -> &'static str {
        match self {
            Self::AddPackage => "give a package with --with NAME, or its wheel as a file",
            Self::AddFiles => {
                "tasks read the files of --files, and write to out/ with --output-dir"
            }
            Self::UseSweep => "use --sweep n=START..END",
            Self::MoveReduce => "move reduce to a function that gets this table as its --input",
            Self::BundlePackages => "the command line bundles packages with --function",
            Self::ChooseType => "choose its type with --column-type NAME=TYPE",
        }
    }

    /// Decodes the first hint of a message. Also returns the text before and after it.
    pub fn split(message: &str) -> Option<(&str, Self, &str)> {
        message.char_indices().find_map(|(at, _)| {
            let (before, rest) = message.split_at(at);
            let mut all = Self::ALL.into_iter();
            all.find_map(|hint| Some((before, hint, rest.strip_prefix(hint.words())?)))
        })
    }
}
