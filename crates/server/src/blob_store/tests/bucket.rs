//! The requests that a bucket gets. The server here is as limited as some real ones: it lacks
//! `DeleteObjects`, and its session tokens end.

use super::*;
use crate::download;
use axum::extract::State;
use axum::http::header::{CONTENT_RANGE, ETAG, LAST_MODIFIED, RANGE};
use axum::http::{HeaderMap, Method, StatusCode, Uri};
use axum::response::{IntoResponse as _, Response};
use futures_util::StreamExt as _;

#[derive(Default)]
struct Stored {
    objects: BTreeMap<String, Bytes>,
    /// Method, path and range of each request.
    requests: Vec<String>,
    /// The session token that is valid.
    token: String,
    /// Answers to requests with this method.
    refusal: Option<(Method, StatusCode, &'static str)>,
}

struct Server {
    stored: Arc<Mutex<Stored>>,
    folder: TempDir,
    location: Location,
}

impl Server {
    async fn start() -> Self {
        let stored = Arc::new(Mutex::new(Stored::default()));
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let endpoint = format!("http://{}", listener.local_addr().unwrap());
        let router = axum::Router::new()
            .fallback(
                async |State(stored): State<Arc<Mutex<Stored>>>,
                       method: Method,
                       uri: Uri,
                       headers: HeaderMap,
                       body: Bytes| {
                    stored
                        .lock()
                        .unwrap()
                        .answer(&method, uri.path(), &headers, body)
                },
            )
            .with_state(stored.clone());
        tokio::spawn(async { axum::serve(listener, router).await });
        let folder = tempfile::tempdir().unwrap();
        let location = Location::S3(Box::new(Bucket {
            name: "b".to_owned(),
            prefix: String::new(),
            endpoint: Some(endpoint.parse().unwrap()),
            region: "us-east-1".to_owned(),
            credentials: Credentials::File(folder.path().join("keys")),
            ca: None,
        }));
        let server = Self {
            stored,
            folder,
            location,
        };
        server.renew_token("first");
        server
    }

    fn renew_token(&self, token: &str) {
        token.clone_into(&mut self.stored().token);
        let keys = "aws_access_key_id = a\naws_secret_access_key = b\naws_session_token =";
        std::fs::write(self.folder.path().join("keys"), format!("{keys} {token}")).unwrap();
    }

    fn client(&self) -> BlobStore {
        BlobStore::open(&self.location).unwrap()
    }

    fn stored(&self) -> MutexGuard<'_, Stored> {
        self.stored.lock().unwrap()
    }

    fn take_requests(&self) -> Vec<String> {
        std::mem::take(&mut self.stored().requests)
    }
}

impl Stored {
    fn answer(
        &mut self,
        method: &Method,
        path: &str,
        headers: &HeaderMap,
        body: Bytes,
    ) -> Response {
        let range = headers.get(RANGE).map_or("", |it| it.to_str().unwrap());
        self.requests.push(format!("{method} {path} {range}"));
        if headers["x-amz-security-token"] != self.token {
            return (StatusCode::BAD_REQUEST, "<Code>ExpiredToken</Code>").into_response();
        }
        if let Some((_, status, text)) = self.refusal.as_ref().filter(|it| it.0 == *method) {
            return (*status, *text).into_response();
        }
        let about = [
            (ETAG, "\"tag\""),
            (LAST_MODIFIED, "Thu, 01 Jan 2026 00:00:00 GMT"),
        ];
        match method.as_str() {
            "PUT" => drop(self.objects.insert(path.to_owned(), body)),
            "DELETE" => drop(self.objects.remove(path)),
            "GET" | "HEAD" => {
                let Some(object) = self.objects.get(path) else {
                    return StatusCode::NOT_FOUND.into_response();
                };
                let Some((first, last)) = range.trim_start_matches("bytes=").split_once('-') else {
                    return (about, object.clone()).into_response();
                };
                let [first, last] = [first, last].map(|it| it.parse::<usize>().unwrap());
                let sent = format!("bytes {first}-{last}/{}", object.len());
                let (status, body) = (StatusCode::PARTIAL_CONTENT, object.slice(first..=last));
                return (status, about, [(CONTENT_RANGE, sent)], body).into_response();
            }
            _ => return StatusCode::METHOD_NOT_ALLOWED.into_response(),
        }
        about.into_response()
    }
}

/// The pieces of a download, up to the first error.
async fn read_range(store: &BlobStore, object: &Object, range: Range<u64>) -> Vec<Result<Bytes>> {
    let ahead = ReadAhead::default();
    let pieces = download::pieces(range, |rest| store.first_piece(object, rest, &ahead));
    pieces.collect().await
}

#[tokio::test]
async fn a_download_is_one_request_whose_pieces_are_checked() {
    const PIECE: u64 = PIECE_BYTES as u64;
    let server = Server::start().await;
    let store = server.client();
    let (object, bytes) = put(&store).await;
    for (range, asked) in [
        (0..object.len, format!("0-{}", object.len - 1)),
        (7..PIECE + 1, format!("0-{}", 2 * PIECE - 1)),
        (PIECE..PIECE + 1, format!("{PIECE}-{}", 2 * PIECE - 1)),
    ] {
        server.take_requests();
        let pieces = read_range(&store, &object, range.clone()).await.into_iter();
        let read = pieces.collect::<Result<Vec<_>>>().unwrap().concat();
        let [start, end] = [range.start, range.end].map(|at| usize::try_from(at).unwrap());
        assert!(read == bytes[start..end]);
        let expected = [format!("GET /b/ab/{NAME} bytes={asked}")];
        assert_eq!(server.take_requests(), expected);
    }

    let mut flipped = bytes;
    flipped[PIECE_BYTES] ^= 1;
    let path = format!("/b/ab/{NAME}");
    server.stored().objects.insert(path, flipped.into());
    let pieces = read_range(&store, &object, 0..object.len).await;
    assert!(matches!(&pieces[..], [Ok(_), Err(error)] if error.is_damage()));
}

#[tokio::test]
async fn each_server_probes_with_its_own_key_and_not_for_every_request() {
    let server = Server::start().await;
    let stores = [server.client(), server.client()];
    for store in &stores {
        assert_eq!(store.check().await, Ok(()));
    }
    let mut written = server.take_requests();
    written.retain(|request| request.starts_with("PUT"));
    assert!(
        written.len() == 2 && written[0] != written[1],
        "{written:?}"
    );
    assert!(server.stored().objects.is_empty());

    tokio::time::pause();
    tokio::time::advance(Duration::from_secs(2)).await;
    tokio::time::resume();
    assert_eq!(stores[0].check().await, Ok(()));
    assert!(server.take_requests().is_empty());
    // A failed request is a reason to look again.
    server.stored().refusal = Some((Method::PUT, StatusCode::FORBIDDEN, ""));
    assert!(stores[0].put(NAME, "x".into()).await.is_err());
    assert_eq!(stores[0].check().await, Err("does not take writes"));
    assert_eq!(stores[1].check_now().await, Err("does not take writes"));
}

#[tokio::test]
async fn objects_are_deleted_one_by_one_and_the_probe_notices_a_refusal() {
    let server = Server::start().await;
    let store = server.client();
    put(&store).await;
    store.delete(&[NAME.to_owned()]).await.unwrap();
    assert!(server.stored().objects.is_empty());
    server.stored().refusal = Some((Method::DELETE, StatusCode::FORBIDDEN, ""));
    assert_eq!(store.check().await, Err("does not delete objects"));
}

#[tokio::test]
async fn a_renewed_session_token_is_used_without_a_restart() {
    let server = Server::start().await;
    let store = server.client();
    let (object, _) = put(&store).await;
    server.renew_token("second");
    store.read(&object).await.unwrap();
    // The file is being replaced.
    std::fs::write(server.folder.path().join("keys"), "").unwrap();
    store.read(&object).await.unwrap();
}

#[tokio::test]
async fn a_wrong_region_ends_the_start_and_is_no_outage() {
    let server = Server::start().await;
    let malformed = "<Code>AuthorizationHeaderMalformed</Code>";
    for (status, text) in [
        (StatusCode::MOVED_PERMANENTLY, ""),
        (StatusCode::BAD_REQUEST, malformed),
    ] {
        server.stored().refusal = Some((Method::GET, status, text));
        let error = server.client().is_claimed_by("ann").await.unwrap_err();
        assert!(error.to_string().contains("--s3-region"), "{error}");
        assert_eq!(Outage::of(error.as_ref()), None);
    }
}
