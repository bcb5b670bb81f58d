//! Server-sent events (WHATWG HTML section 9.2): a parser that turns bytes into events, without
//! I/O.

/// One event of a stream.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct StreamEvent {
    /// Id from which to resume after a disconnect. An event without an id keeps the previous one.
    pub id: String,
    /// Its data lines, joined by line feeds.
    pub data: String,
}

/// Longest event, bytes. A certificate has a few thousand.
const MAX_EVENT_BYTES: usize = 1 << 20;

const BYTE_ORDER_MARK: &[u8] = b"\xef\xbb\xbf";

/// An event is too long, so this is probably not a stream of events.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("an event of more than {MAX_EVENT_BYTES} bytes")]
pub struct TooLong;

/// Parses a stream of bytes into events.
#[derive(Debug, Default)]
pub struct EventParser {
    line: Vec<u8>,
    event: StreamEvent,
    after_cr: bool,
    /// Whether the first line has ended. A byte order mark counts only at its start.
    has_begun: bool,
}

impl EventParser {
    /// Takes the next bytes and returns the events that they complete.
    pub fn push(&mut self, bytes: &[u8]) -> Result<Vec<StreamEvent>, TooLong> {
        let mut events = Vec::new();
        for &byte in bytes {
            let ends_crlf = std::mem::replace(&mut self.after_cr, byte == b'\r') && byte == b'\n';
            match byte {
                b'\n' if ends_crlf => {}
                b'\n' | b'\r' => events.extend(self.end_line()),
                _ if self.line.len() + self.event.data.len() >= MAX_EVENT_BYTES => {
                    return Err(TooLong);
                }
                _ => self.line.push(byte),
            }
        }
        Ok(events)
    }

    fn end_line(&mut self) -> Option<StreamEvent> {
        let line = std::mem::take(&mut self.line);
        let is_first = !std::mem::replace(&mut self.has_begun, true);
        let line = match line.strip_prefix(BYTE_ORDER_MARK) {
            Some(rest) if is_first => rest,
            _ => line.as_slice(),
        };
        if line.is_empty() {
            let mut data = std::mem::take(&mut self.event.data);
            // Every data line left a line feed at the end. An event without data is ignored.
            data.pop()?;
            let id = self.event.id.clone();
            return Some(StreamEvent { id, data });
        }
        let line = String::from_utf8_lossy(line);
        let (field, value) = line.split_once(':').unwrap_or((&line, ""));
        let value = value.strip_prefix(' ').unwrap_or(value);
        match field {
            "id" if !value.contains('\0') => value.clone_into(&mut self.event.id),
            "data" => {
                self.event.data.push_str(value);
                self.event.data.push('\n');
            }
            // The data contains the event's name too. Comments and retry times are not needed.
            _ => {}
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    const STREAM: &[u8] =
        b": hello\n\nid: 7\nevent: job.state\ndata: {\"a\":1}\n\r\ndata: x\rdata:y\r\r\nid:8\n\ndata: z";

    fn expected() -> Vec<StreamEvent> {
        let event = |id: &str, data: &str| StreamEvent {
            id: id.into(),
            data: data.into(),
        };
        vec![event("7", "{\"a\":1}"), event("7", "x\ny")]
    }

    proptest! {
        #[test]
        fn events_are_the_same_however_the_stream_is_cut(cut in 0..STREAM.len(), next in 0..STREAM.len()) {
            let (first, last) = (cut.min(next), cut.max(next));
            let mut parser = EventParser::default();
            let mut events = parser.push(&STREAM[..first]).unwrap();
            events.extend(parser.push(&STREAM[first..last]).unwrap());
            events.extend(parser.push(&STREAM[last..]).unwrap());
            prop_assert_eq!(events, expected());
        }
    }

    #[test]
    fn a_mark_before_the_stream_empty_data_lines_and_ids_with_nul_are_as_the_standard_has_them() {
        let events = |stream: &[u8]| {
            let events = EventParser::default().push(stream).unwrap();
            let pair = |event: StreamEvent| (event.id, event.data);
            events.into_iter().map(pair).collect::<Vec<_>>()
        };
        let event = |id: &str, data: &str| (id.to_owned(), data.to_owned());
        assert_eq!(events(b"\xef\xbb\xbfdata: x\n\n"), [event("", "x")]);
        // Anywhere else the mark belongs to the field's name, which is then unknown.
        assert_eq!(events(b"\n\xef\xbb\xbfdata: x\n\n"), []);
        assert_eq!(
            events(b"data\ndata: x\n\ndata\n\ndata:\ndata:\n\n"),
            [event("", "\nx"), event("", ""), event("", "\n")]
        );
        assert_eq!(
            events(b"id: 7\ndata: x\n\nid: 8\0\ndata: y\n\n"),
            [event("7", "x"), event("7", "y")]
        );
    }

    #[test]
    fn an_event_that_never_ends_is_refused() {
        let mut parser = EventParser::default();
        assert_eq!(parser.push(&vec![b'x'; MAX_EVENT_BYTES + 1]), Err(TooLong));
        let mut parser = EventParser::default();
        let line = [b"data: ".as_slice(), &vec![b'y'; 500_000], b"\n"].concat();
        assert!(parser.push(&line).is_ok());
        assert!(parser.push(&line).is_ok());
        assert_eq!(parser.push(&line), Err(TooLong));
    }
}
