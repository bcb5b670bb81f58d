//! Idle timeout: closes connections that stay silent, so that others can have their slots.
//!
//! hyper's own timer starts with the first byte of a request (hyper-util 0.1.21, `ReadVersion`,
//! waits for that byte without one), so this one watches the bytes of the connection.

use super::unread_body::UnreadBody;
use axum::http::Request;
use std::io;
use std::pin::Pin;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::task::{Context, Poll, ready};
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::time::{Instant, Sleep};
use tower::Service;

/// How long a connection that closes reads the rest of a body, as `lingering_time` of nginx.
const LINGER: Duration = Duration::from_secs(30);

/// How long a connection may stay silent during [`LongWork`].
const LONG_WORK: Duration = Duration::from_mins(10);

/// Lets a handler keep its connection open while it works for minutes. The connection puts a clone
/// into each request.
#[derive(Debug, Clone, Default)]
pub struct LongWork(Arc<Mutex<Weak<()>>>);

impl LongWork {
    /// The work lasts until the result is dropped.
    #[must_use]
    pub fn begin(&self) -> Arc<()> {
        let mut latest = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let work = latest.upgrade().unwrap_or_default();
        *latest = Arc::downgrade(&work);
        work
    }

    fn is_going_on(&self) -> bool {
        self.0.lock().is_ok_and(|work| work.strong_count() > 0)
    }
}

/// How long a connection may stay silent.
#[derive(Debug, Clone, Copy)]
pub struct IdleLimits {
    /// Until the first byte, and from there until the end of the first request's head.
    pub head: Duration,
    /// Between any two bytes after that, in either direction. Volunteers' sockets and event streams
    /// send something at least every 20 s.
    pub idle: Duration,
}

impl IdleLimits {
    /// 30 s is plenty for a head, which has a few hundred bytes.
    pub const DEFAULT: Self = Self {
        head: Duration::from_secs(30),
        idle: Duration::from_mins(2),
    };
}

/// A connection that fails with `TimedOut` after too long a silence. `P` is dropped with it.
#[derive(Debug)]
pub(super) struct IdleTimeout<S, P> {
    stream: S,
    idle_limits: IdleLimits,
    /// Whether the head of the first request is complete.
    has_request: Arc<AtomicBool>,
    unread_body: UnreadBody,
    long_work: LongWork,
    /// When the sending side was closed while a body was unread.
    closed: Option<Instant>,
    first_byte: Option<Instant>,
    last_byte: Instant,
    timer: Pin<Box<Sleep>>,
    _held: P,
}

impl<S, P> IdleTimeout<S, P> {
    pub(super) fn new(stream: S, idle_limits: IdleLimits, held: P) -> Self {
        Self {
            stream,
            idle_limits,
            has_request: Arc::default(),
            unread_body: UnreadBody::default(),
            long_work: LongWork::default(),
            closed: None,
            first_byte: None,
            last_byte: Instant::now(),
            timer: Box::pin(tokio::time::sleep(idle_limits.head)),
            _held: held,
        }
    }

    /// Wraps the connection's service, to notice its first request.
    pub(super) fn watch<T>(&self, service: T) -> Watched<T> {
        Watched {
            service,
            has_request: self.has_request.clone(),
            unread_body: self.unread_body.clone(),
            long_work: self.long_work.clone(),
        }
    }

    fn deadline(&self) -> Instant {
        if let Some(closed) = self.closed {
            return closed + LINGER;
        }
        if self.long_work.is_going_on() {
            return self.last_byte + LONG_WORK;
        }
        if self.has_request.load(Ordering::Relaxed) {
            return self.last_byte + self.idle_limits.idle;
        }
        self.first_byte.unwrap_or(self.last_byte) + self.idle_limits.head
    }

    fn note_byte(&mut self) {
        self.last_byte = Instant::now();
        self.first_byte.get_or_insert(self.last_byte);
    }

    /// Ready once the deadline has passed. The timer is set again only when it fires, not with each
    /// byte.
    fn poll_deadline(&mut self, cx: &mut Context<'_>) -> Poll<io::Error> {
        loop {
            ready!(self.timer.as_mut().poll(cx));
            let deadline = self.deadline();
            if deadline <= Instant::now() {
                return Poll::Ready(io::ErrorKind::TimedOut.into());
            }
            self.timer.as_mut().reset(deadline);
        }
    }

    /// The result of a read or write, or an error if there was none for too long.
    fn or_timeout<T>(
        &mut self,
        cx: &mut Context<'_>,
        result: Poll<io::Result<T>>,
    ) -> Poll<io::Result<T>> {
        if result.is_ready() {
            self.note_byte();
            return result;
        }
        self.poll_deadline(cx).map(Err)
    }
}

impl<S: AsyncRead + Unpin, P: Unpin> AsyncRead for IdleTimeout<S, P> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let read = Pin::new(&mut self.stream).poll_read(cx, buffer);
        self.or_timeout(cx, read)
    }
}

impl<S: AsyncRead + AsyncWrite + Unpin, P: Unpin> AsyncWrite for IdleTimeout<S, P> {
    fn poll_write(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        let written = Pin::new(&mut self.stream).poll_write(cx, bytes);
        self.or_timeout(cx, written)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        pieces: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let written = Pin::new(&mut self.stream).poll_write_vectored(cx, pieces);
        self.or_timeout(cx, written)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(cx)
    }

    /// Closes the sending side. While a body is unread, it then drops what arrives until the client
    /// closes too.
    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        if self.closed.is_none() {
            ready!(Pin::new(&mut self.stream).poll_shutdown(cx))?;
            if !self.unread_body.get() {
                return Poll::Ready(Ok(()));
            }
            self.closed = Some(Instant::now());
            let deadline = self.deadline();
            self.timer.as_mut().reset(deadline);
        }
        let mut dropped = [0; 16 * 1024];
        while Instant::now() < self.deadline() {
            let mut dropped = ReadBuf::new(&mut dropped);
            let read = ready!(self.as_mut().poll_read(cx, &mut dropped));
            if read.is_err() || dropped.filled().is_empty() {
                break;
            }
        }
        Poll::Ready(Ok(()))
    }
}

/// A service that notices its first request. The head of that request is then complete.
#[derive(Debug, Clone)]
pub(super) struct Watched<T> {
    service: T,
    has_request: Arc<AtomicBool>,
    unread_body: UnreadBody,
    long_work: LongWork,
}

impl<T: Service<Request<B>>, B> Service<Request<B>> for Watched<T> {
    type Response = T::Response;
    type Error = T::Error;
    type Future = T::Future;

    fn poll_ready(&mut self, cx: &mut Context<'_>) -> Poll<Result<(), Self::Error>> {
        self.service.poll_ready(cx)
    }

    fn call(&mut self, mut request: Request<B>) -> Self::Future {
        self.has_request.store(true, Ordering::Relaxed);
        request.extensions_mut().insert(self.unread_body.clone());
        request.extensions_mut().insert(self.long_work.clone());
        self.service.call(request)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _, duplex};

    const LIMITS: IdleLimits = IdleLimits::DEFAULT;

    /// Writes a byte now and then until the other side is gone.
    async fn trickle(mut stream: impl AsyncWrite + Unpin) {
        let mut now_and_then = tokio::time::interval(Duration::from_secs(7));
        while stream.write_all(b"x").await.is_ok() {
            now_and_then.tick().await;
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_connection_that_says_nothing_ends() {
        let (_silent, ours) = duplex(64);
        let began = Instant::now();
        let mut ours = IdleTimeout::new(ours, LIMITS, ());
        let error = ours.read_u8().await.unwrap_err();
        assert_eq!(error.kind(), io::ErrorKind::TimedOut);
        assert_eq!(began.elapsed(), LIMITS.head);
    }

    #[tokio::test(start_paused = true)]
    async fn a_connection_whose_request_never_gets_whole_ends() {
        let (slow, ours) = duplex(64);
        let mut ours = IdleTimeout::new(ours, LIMITS, ());
        let sending = tokio::spawn(trickle(slow));
        let error = loop {
            if let Err(error) = ours.read_u8().await {
                break error;
            }
        };
        assert_eq!(error.kind(), io::ErrorKind::TimedOut);
        drop(ours);
        sending.await.unwrap();
    }

    #[tokio::test(start_paused = true)]
    async fn a_closing_connection_reads_an_endless_body_only_for_a_while() {
        let (client, ours) = duplex(64);
        let mut ours = IdleTimeout::new(ours, LIMITS, ());
        let began = Instant::now();
        ours.closed = Some(began);
        let sending = tokio::spawn(trickle(client));
        ours.shutdown().await.unwrap();
        assert_eq!(began.elapsed(), LINGER);
        drop(ours);
        sending.await.unwrap();
    }

    #[tokio::test(start_paused = true)]
    async fn after_a_request_a_connection_lives_as_long_as_somebody_speaks() {
        let (mut client, ours) = duplex(64);
        let mut ours = IdleTimeout::new(ours, LIMITS, ());
        ours.watch(()).has_request.store(true, Ordering::Relaxed);
        let mut now_and_then = tokio::time::interval(LIMITS.idle / 2);
        let mut spoke = Instant::now();
        for _ in 0..4 {
            now_and_then.tick().await;
            spoke = Instant::now();
            client.write_all(b"x").await.unwrap();
            ours.read_u8().await.unwrap();
        }
        let error = ours.read_u8().await.unwrap_err();
        assert_eq!(error.kind(), io::ErrorKind::TimedOut);
        assert_eq!(spoke.elapsed(), LIMITS.idle, "it counts from the last byte");
    }

    #[tokio::test(start_paused = true)]
    async fn a_connection_stays_open_for_longer_only_while_its_handler_works() {
        for (is_working, limit) in [(true, LONG_WORK), (false, LIMITS.idle)] {
            let (_client, ours) = duplex(64);
            let began = Instant::now();
            let mut ours = IdleTimeout::new(ours, LIMITS, ());
            let watched = ours.watch(());
            watched.has_request.store(true, Ordering::Relaxed);
            let _work = is_working.then_some(watched.long_work.begin());
            ours.read_u8().await.unwrap_err();
            assert_eq!(began.elapsed(), limit);
        }
    }
}
