//! The worker's end of the page's calls: runs the handler of each request, and sends its replies.
//!
//! Cancelling is cooperative. It sets the call's [`Stop`] flag and discards its later replies, but
//! never interrupts a handler. So a change that a handler has begun is not left half done.

use super::stop::Stop;
use futures_util::FutureExt as _;
use futures_util::future::LocalBoxFuture;
use page_protocol::call::{
    Body, ByteProgress, CallId, Frame, FromWorker, Never, Request, ToWorker,
};
use page_protocol::submit::{ErrorCode, PageError};
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::marker::PhantomData;
use std::rc::Rc;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::spawn_local;
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

/// What the handler of a request returns.
pub(crate) type Answer<R> = Result<<R as Request>::Answer, PageError>;

type Handler = Box<dyn Fn(CallId, Stop, Body) -> LocalBoxFuture<'static, Result<Body, PageError>>>;

/// The handlers of all requests. A handler's parameter says which request it is for.
#[derive(Default)]
pub(super) struct Router {
    handlers: BTreeMap<&'static str, Handler>,
    running: RefCell<BTreeMap<CallId, Stop>>,
}

impl Router {
    /// Adds a handler that neither reports progress nor stops early.
    pub(super) fn on<S: 'static, R: Request<Progress = Never>>(
        &mut self,
        state: &Rc<S>,
        handler: impl AsyncFn(&S, R) -> Answer<R> + Copy + 'static,
    ) {
        let state = Rc::clone(state);
        self.add(move |request, _| {
            let state = Rc::clone(&state);
            async move { handler(&state, request).await }
        });
    }

    /// Adds a handler that also gets its [`Call`].
    pub(super) fn on_call<S: 'static, R: Request>(
        &mut self,
        state: &Rc<S>,
        handler: impl AsyncFn(&S, R, Call<R>) -> Answer<R> + Copy + 'static,
    ) {
        let state = Rc::clone(state);
        self.add(move |request, call| {
            let state = Rc::clone(&state);
            async move { handler(&state, request, call).await }
        });
    }

    /// Like [`Self::on`], for a handler that has no state.
    pub(super) fn on_stateless<R: Request<Progress = Never>>(
        &mut self,
        handler: impl AsyncFn(R) -> Answer<R> + Copy + 'static,
    ) {
        self.add(move |request, _| async move { handler(request).await });
    }

    fn add<R: Request, F: Future<Output = Answer<R>> + 'static>(
        &mut self,
        handler: impl Fn(R, Call<R>) -> F + 'static,
    ) {
        let handler: Handler = Box::new(move |id, stop, body| {
            let Some(request) = body.decode() else {
                return not_understood(R::NAME);
            };
            let call = Call {
                id,
                stop,
                request: PhantomData,
            };
            let answer = handler(request, call);
            answer
                .map(|answer| Ok(Body::encode(&answer?)))
                .boxed_local()
        });
        let earlier = self.handlers.insert(R::NAME, handler);
        assert!(earlier.is_none(), "two requests are named {}", R::NAME);
    }

    /// Answers the page for as long as the worker lives.
    pub(super) fn serve(self) {
        let Ok(scope) = js_sys::global().dyn_into::<DedicatedWorkerGlobalScope>() else {
            return; // only a worker can be a submitter
        };
        let router = Rc::new(self);
        let on_message = Closure::<dyn FnMut(_)>::new(move |event: MessageEvent| {
            if let Some(frame) = Frame::from_js(&event.data()) {
                router.receive(frame);
            }
        });
        scope.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        on_message.forget();
        post(FromWorker::Ready, Body::default());
    }

    fn receive(self: &Rc<Self>, frame: Frame<ToWorker>) {
        match frame.header {
            ToWorker::Call { id, name } => self.start(id, &name, frame.body),
            ToWorker::Cancel(id) => {
                if let Some(stop) = self.running.borrow().get(&id) {
                    stop.set();
                }
            }
        }
    }

    /// Handlers start in the order of their calls. Each runs up to its first wait before the next
    /// frame is received.
    fn start(self: &Rc<Self>, id: CallId, name: &str, request: Body) {
        let stop = Stop::default();
        self.running.borrow_mut().insert(id, stop.clone());
        let answer = match self.handlers.get(name) {
            Some(handler) => handler(id, stop.clone(), request),
            None => not_understood(name),
        };
        let router = Rc::clone(self);
        spawn_local(async move {
            let answer = answer.await;
            router.running.borrow_mut().remove(&id);
            if stop.is_set() {
                return;
            }
            match answer {
                Ok(body) => post(FromWorker::Answer(id), body),
                Err(error) => post(FromWorker::Error(id), Body::encode(&error)),
            }
        });
    }
}

fn not_understood(name: &str) -> LocalBoxFuture<'static, Result<Body, PageError>> {
    let error = PageError::new(ErrorCode::NotUnderstood, name);
    std::future::ready(Err(error)).boxed_local()
}

fn post(header: FromWorker, body: Body) {
    let scope: DedicatedWorkerGlobalScope = js_sys::global().unchecked_into();
    // Posting bytes and blobs does not fail.
    let _ = scope.post_message(&Frame { header, body }.to_js());
}

/// A call of the page that is being answered.
#[derive(Debug, Clone)]
pub(super) struct Call<R> {
    id: CallId,
    stop: Stop,
    request: PhantomData<R>,
}

impl<R: Request> Call<R> {
    pub(super) const fn id(&self) -> CallId {
        self.id
    }

    /// The flag that is set when the page cancels the call.
    pub(super) const fn stop(&self) -> &Stop {
        &self.stop
    }

    pub(super) fn is_cancelled(&self) -> bool {
        self.stop.is_set()
    }

    pub(super) fn report(&self, progress: &R::Progress) {
        if !self.is_cancelled() {
            post(FromWorker::Progress(self.id), Body::encode(progress));
        }
    }

    /// Keeps the call open for further reports until the page cancels it.
    pub(super) async fn until_cancelled(&self) -> Answer<R> {
        // This promise is never rejected.
        let _ = self.stop.stopped().await;
        Err(PageError::new(ErrorCode::Stopped, "it was stopped"))
    }
}

impl<R: Request<Progress = ByteProgress>> Call<R> {
    /// A callback that reports the bytes that are done, and all bytes.
    pub(super) fn byte_reporter(&self) -> impl Fn(u64, u64) {
        |done, total| self.report(&ByteProgress { done, total })
    }
}

/// The open calls of a request that watches some state of the worker.
#[derive(Debug)]
pub(super) struct Watchers<R>(RefCell<Vec<Call<R>>>);

impl<R> Default for Watchers<R> {
    fn default() -> Self {
        Self(RefCell::default())
    }
}

impl<R: Request + Clone> Watchers<R> {
    /// The handler of the request.
    pub(super) async fn watch(&self, call: Call<R>) -> Answer<R> {
        self.0.borrow_mut().push(call.clone());
        let end = call.until_cancelled().await;
        self.0.borrow_mut().retain(|other| other.id != call.id);
        end
    }

    pub(super) fn report(&self, progress: &R::Progress) {
        for call in &*self.0.borrow() {
            call.report(progress);
        }
    }
}
