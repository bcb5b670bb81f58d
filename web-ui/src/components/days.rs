//! The number of days for which access, a token or a ban lasts, as it is typed.

use crate::texts::Texts;
use shared::api::MAX_ACCESS_DAYS;

/// `None` for an empty field, which means no limit. The error is a sentence for the user.
pub(crate) fn optional_days(texts: &Texts, typed: &str) -> Result<Option<u32>, String> {
    if typed.trim().is_empty() {
        return Ok(None);
    }
    days(texts, typed).map(Some)
}

pub(crate) fn days(texts: &Texts, typed: &str) -> Result<u32, String> {
    match typed.trim().parse() {
        Ok(days @ 1..=MAX_ACCESS_DAYS) => Ok(days),
        _ => Err(texts.say_with("data-wrong-days", [("most", MAX_ACCESS_DAYS.into())])),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::texts::Language;

    #[test]
    fn days_are_empty_or_a_whole_number_within_a_century() {
        let texts = Texts::whole(Language::English);
        assert_eq!(optional_days(&texts, " "), Ok(None));
        assert_eq!(optional_days(&texts, " 36525"), Ok(Some(36_525)));
        for wrong in ["0", "36526", "99999999", "-1", "1.5", "week"] {
            assert!(optional_days(&texts, wrong).is_err(), "{wrong}");
        }
        assert!(days(&texts, "").is_err());
    }
}
