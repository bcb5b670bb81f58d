//! Texts that the jobs of a cluster read.

use super::Cluster;

impl Cluster {
    /// Writes `input.txt`: lines of words with about `bytes` bytes, the same each time. The words
    /// are drawn from 20,480, so the counts of a short text are as long as the text.
    pub fn text_file(&self, bytes: usize) {
        self.user.file("input.txt", text(bytes, 12));
    }

    /// Like [`text_file`](Self::text_file), with only a dozen different words. A page with so short
    /// a result is quick to draw and to check.
    pub fn text_file_of_few_words(&self, bytes: usize) {
        self.user.file("input.txt", text(bytes, 1));
    }
}

/// Lines of five words in turn, each followed by a random number of so many bits.
fn text(bytes: usize, bits: u32) -> String {
    let mut text = String::with_capacity(bytes + 64);
    let mut number = 1_u64;
    let mut words = ["ein Σίσυφος", "Wort", "und", "数", "x"]
        .into_iter()
        .cycle();
    while text.len() < bytes {
        for word in words.by_ref().take(9) {
            number = number
                .wrapping_mul(6_364_136_223_846_793_005)
                .wrapping_add(1);
            text.push_str(word);
            text.push_str(&(number >> (u64::BITS - bits)).to_string());
            text.push(' ');
        }
        text.push('\n');
    }
    text
}
