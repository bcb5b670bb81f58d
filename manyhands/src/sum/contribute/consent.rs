//! What a contributor reads before agreeing. The warnings come last, next to the prompt.

use super::super::record::Record;
use super::super::words::{self, Shown};
use super::Contribution;
use crate::print::time;
use private_sums::{Measurement, PrivateSum};
use shared::api::sums::QuestionView;
use shared::sum::Figure;
use submitter::sums::VerifiedStudy;

impl Contribution<'_> {
    pub(super) fn consent_text(
        &self,
        sum: &PrivateSum,
        view: &QuestionView,
        measurement: &Measurement,
        record: &Record,
    ) -> String {
        let (rules, figures) = (&self.study.rules, &measurement.figures);
        let shown: Vec<Figure> = Figure::worth_showing(figures).cloned().collect();
        let (path, rows) = (self.args.input.display(), measurement.rows);
        let (count, zeros) = (figures.len(), figures.len() - shown.len());
        let mut lines = vec![
            self.request_text(sum, view, record),
            format!(
                "\nNumbers that would be sent, split into two encrypted shares: {count} ({path}, rows: {rows})"
            ),
        ];
        if !shown.is_empty() {
            lines.push(words::figures(&shown, Shown::Report).trim_end().to_owned());
        }
        if zeros > 0 {
            lines.push(format!("Numbers that are 0, and not shown: {zeros}"));
        }
        if !rules.epsilon.is_none() {
            lines.push("NOISE is the standard deviation of the noise in the total. It hides numbers that are smaller.".to_owned());
        }
        lines.push(String::new());
        let notes = measurement.notes.iter();
        lines.extend(notes.map(|note| format!("Note: {note}")));
        lines.extend(words::exposure(rules).map(|warning| format!("Warning: {warning}")));
        lines.push("Warning: The two aggregators together can see your numbers.".to_owned());
        lines.join("\n")
    }

    /// Who asks for what, and under which rules.
    fn request_text(&self, sum: &PrivateSum, view: &QuestionView, record: &Record) -> String {
        let (VerifiedStudy { rules, view: study }, question) = (&self.study, &sum.open.question);
        let owner = if question.collector_key == rules.owner_key {
            ", the study's owner"
        } else {
            ""
        };
        let admitted = if rules.is_open {
            "anybody may contribute".to_owned()
        } else {
            format!("admitted by the owner: {}", study.admitted)
        };
        let mut pairs = vec![
            ("Study", [rules.name.as_str(), &rules.title].join("  ")),
            ("Owner", rules.owner_key.to_string()),
            ("Who asks", format!("{}{owner}", question.collector_key)),
            ("Asks for", words::asked(&sum.plan)),
        ];
        pairs.extend(sum.plan.function().map(|own| {
            (
                "",
                format!(
                    "read it with: manyhands sum show {} --function {}",
                    rules.name,
                    own.program()
                ),
            )
        }));
        pairs.extend(
            question
                .purpose
                .lines()
                .map(|line| ("Purpose", line.to_owned())),
        );
        pairs.push(("Closes", format!("{} UTC", time(question.closes_ms))));
        pairs.push((
            "Contributors",
            format!(
                "{admitted}; reports so far: {}; a total needs {}",
                view.counted, rules.min_contributors
            ),
        ));
        pairs.push(("Noise", words::noise(rules)));
        if !rules.epsilon.is_none() {
            pairs.push((
                "",
                format!(
                    "with this answer you have spent {}",
                    rules.epsilon.times(record.count_with(view.id))
                ),
            ));
        }
        let is_shared = sum.shared_secret().is_some();
        pairs.extend(is_shared.then(|| ("Totals", words::SHARED.to_owned())));
        pairs.extend(words::aggregators(
            rules,
            &self.session.client.address().text(),
        ));
        words::pairs(&pairs)
    }
}
