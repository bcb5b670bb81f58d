//! Two pipes with timeouts. Anonymous pipes of Windows have none, so a thread waits for each.
//!
//! The threads end when the other ends of the pipes are closed and this value is dropped.

use super::Timeouts;
use std::cell::RefCell;
use std::collections::VecDeque;
use std::io::{self, ErrorKind, PipeReader, PipeWriter, Read as _, Write as _};
use std::sync::mpsc::{Receiver, RecvTimeoutError, SyncSender, sync_channel};
use std::thread::Builder;

/// Most bytes that a thread reads or writes at once.
const PIECE_BYTES: usize = 256 << 10;

#[derive(Debug)]
pub(super) struct TimedPipes {
    timeouts: Timeouts,
    incoming: Receiver<Vec<u8>>,
    /// The rest of the last incoming piece.
    unread: RefCell<VecDeque<u8>>,
    outgoing: SyncSender<Vec<u8>>,
    /// The result of writing each outgoing piece.
    written: Receiver<io::Result<()>>,
}

impl TimedPipes {
    pub(super) fn new(
        mut reader: PipeReader,
        mut writer: PipeWriter,
        timeouts: Timeouts,
    ) -> io::Result<Self> {
        let (pass_on, incoming) = sync_channel(1);
        let reading = Builder::new().name("from guest".to_owned());
        reading.spawn(move || {
            let mut buffer = vec![0_u8; PIECE_BYTES];
            while let Ok(len @ 1..) = reader.read(&mut buffer) {
                let piece = buffer.get(..len).unwrap_or_default();
                if pass_on.send(piece.to_vec()).is_err() {
                    return;
                }
            }
        })?;
        let (outgoing, pieces) = sync_channel::<Vec<u8>>(1);
        let (confirm, written) = sync_channel(1);
        let writing = Builder::new().name("to guest".to_owned());
        writing.spawn(move || {
            for piece in pieces {
                if confirm.send(writer.write_all(&piece)).is_err() {
                    return;
                }
            }
        })?;
        Ok(Self {
            timeouts,
            incoming,
            unread: RefCell::default(),
            outgoing,
            written,
        })
    }

    /// Like [`io::Read::read`]. After a timeout it can be called again.
    pub(super) fn read(&self, bytes: &mut [u8]) -> io::Result<usize> {
        let mut unread = self.unread.borrow_mut();
        if unread.is_empty() {
            match self.incoming.recv_timeout(self.timeouts.read) {
                Ok(piece) => *unread = piece.into(),
                Err(RecvTimeoutError::Timeout) => return Err(ErrorKind::TimedOut.into()),
                Err(RecvTimeoutError::Disconnected) => return Ok(0),
            }
        }
        unread.read(bytes)
    }

    /// Like [`io::Write::write`]. After an error the pipes must be dropped.
    pub(super) fn write(&self, bytes: &[u8]) -> io::Result<usize> {
        let piece = bytes.get(..PIECE_BYTES).unwrap_or(bytes);
        if self.outgoing.try_send(piece.to_vec()).is_err() {
            return Err(ErrorKind::BrokenPipe.into());
        }
        match self.written.recv_timeout(self.timeouts.write) {
            Ok(written) => written.map(|()| piece.len()),
            Err(_) => Err(ErrorKind::TimedOut.into()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    fn within(time: Duration) -> Timeouts {
        Timeouts {
            read: time,
            write: time,
        }
    }

    #[test]
    fn bytes_arrive_in_order_until_the_other_end_closes() {
        let (mut its_reader, writer) = io::pipe().unwrap();
        let (reader, mut its_writer) = io::pipe().unwrap();
        let pipes = TimedPipes::new(reader, writer, within(Duration::from_secs(50))).unwrap();
        let sent: Vec<u8> = (0..251).cycle().take(PIECE_BYTES + 7).collect();
        let mut echoed = vec![0_u8; sent.len()];
        let echo = std::thread::spawn(move || {
            its_reader.read_exact(&mut echoed).unwrap();
            its_writer.write_all(&echoed).unwrap();
        });
        assert_eq!(pipes.write(&sent).unwrap(), PIECE_BYTES);
        assert_eq!(pipes.write(&sent[PIECE_BYTES..]).unwrap(), 7);
        let (mut received, mut buffer) = (Vec::new(), [0_u8; 1000]);
        while let len @ 1.. = pipes.read(&mut buffer).unwrap() {
            received.extend_from_slice(&buffer[..len]);
        }
        echo.join().unwrap();
        assert!(received == sent);
    }

    #[test]
    fn a_process_that_neither_reads_nor_writes_blocks_nobody() {
        let (_its_reader, writer) = io::pipe().unwrap();
        let (reader, _its_writer) = io::pipe().unwrap();
        let pipes = TimedPipes::new(reader, writer, within(Duration::from_millis(1))).unwrap();
        let silent = pipes.read(&mut [0]).unwrap_err();
        assert_eq!(silent.kind(), ErrorKind::TimedOut);
        let piece = vec![0; PIECE_BYTES];
        let full = (0..99).find_map(|_| pipes.write(&piece).err()).unwrap();
        assert_eq!(full.kind(), ErrorKind::TimedOut);
    }
}
