//! Connections through proxies, and past addresses that do not answer. All are on loopback.

use super::*;
use hyper_util::client::legacy::connect::dns::Name;
use hyper_util::client::proxy::matcher::Matcher;
use std::convert::Infallible;
use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr};
use tokio::io::{
    AsyncBufReadExt as _, AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _, BufReader,
};
use tokio::net::{TcpListener, TcpSocket};
use tokio::task::JoinHandle;
use tokio::time::{Instant, advance, timeout};

/// No test listens here, so it can be reached only through a proxy.
const ELSEWHERE: &str = "http://127.0.9.9:9";
const GREETING: &[u8] = b"I am the coordinator";

fn route(proxy: &str) -> Route {
    let proxies = Matcher::builder().all(proxy).build_lossy();
    Route {
        address: ELSEWHERE.parse().unwrap(),
        bind: None,
        tls: Arc::new(platform::remote::tls::client_config(None).unwrap()),
        proxy: ProxyChoice(
            proxies
                .intercept(&Uri::from_static(ELSEWHERE))
                .map(Arc::new),
        ),
    }
}

async fn listen() -> (TcpListener, SocketAddr) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    (listener, address)
}

/// Sends a byte and returns the answer.
async fn greeting(mut line: Line) -> Vec<u8> {
    line.write_all(b"?").await.unwrap();
    let mut heard = Vec::new();
    line.read_to_end(&mut heard).await.unwrap();
    heard
}

/// The coordinator behind a proxy.
async fn greet(mut client: impl AsyncRead + AsyncWrite + Unpin) {
    // A client that the proxy refused sends nothing.
    if client.read_u8().await.is_ok() {
        client.write_all(GREETING).await.unwrap();
    }
}

/// An HTTP proxy for one connection. It sends this answer and returns the head of the request.
async fn http_proxy(answer: &'static str) -> (SocketAddr, JoinHandle<Vec<String>>) {
    let (listener, address) = listen().await;
    let asked = tokio::spawn(async move {
        let mut client = BufReader::new(listener.accept().await.unwrap().0);
        let mut head = Vec::new();
        loop {
            let mut line = String::new();
            client.read_line(&mut line).await.unwrap();
            match line.trim_end() {
                "" => break,
                line => head.push(line.to_owned()),
            }
        }
        client.write_all(answer.as_bytes()).await.unwrap();
        greet(client).await;
        head
    });
    (address, asked)
}

#[tokio::test]
async fn an_http_proxy_is_asked_to_connect_with_the_password_of_its_address() {
    let (proxy, asked) = http_proxy("HTTP/1.1 200 Connection established\r\n\r\n").await;
    let route = route(&format!("http://ann:secret@{proxy}"));
    let line = route.dial().await.unwrap();
    assert_eq!(greeting(line).await, GREETING);
    let head = asked.await.unwrap();
    assert_eq!(head[0], "CONNECT 127.0.9.9:9 HTTP/1.1");
    let auth = "Proxy-Authorization: Basic YW5uOnNlY3JldA==";
    assert!(head.iter().any(|line| line == auth), "{head:?}");
}

#[tokio::test]
async fn a_proxy_that_refuses_is_named_and_its_password_is_not() {
    let (proxy, _) = http_proxy("HTTP/1.1 407 Proxy Authentication Required\r\n\r\n").await;
    let route = route(&format!("http://ann:secret@{proxy}"));
    let error = route.dial().await.unwrap_err();
    // As the console shows it.
    let error = in_plain_words(&format!("{error:#}"));
    assert!(error.contains(&format!("(through the proxy http://{proxy}):")));
    assert!(!error.contains("secret"), "{error}");
    assert!(error.contains("http://NAME:PASSWORD@HOST:PORT"), "{error}");
}

#[tokio::test]
async fn an_http_client_uses_the_proxy_and_the_password_of_the_route() {
    let (proxy, asked) = http_proxy("HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n").await;
    let route = route(&format!("http://ann:secret@{proxy}"));
    let client = reqwest::Client::builder().tls_backend_preconfigured(route.tls.as_ref().clone());
    let client = route.proxy.apply(client).unwrap().build().unwrap();
    client.get(ELSEWHERE).send().await.unwrap();

    let head = asked.await.unwrap();
    assert_eq!(head[0], "GET http://127.0.9.9:9/ HTTP/1.1");
    let auth = "proxy-authorization: Basic YW5uOnNlY3JldA==";
    assert!(head.iter().any(|line| line == auth), "{head:?}");
}

/// RFC 1928: a greeting, the request to connect, and then the bytes of the other side.
#[tokio::test]
async fn a_socks_proxy_resolves_and_connects() {
    let (listener, proxy) = listen().await;
    let asked = tokio::spawn(async move {
        let mut client = listener.accept().await.unwrap().0;
        let mut greeting = [0; 2];
        client.read_exact(&mut greeting).await.unwrap();
        let mut methods = vec![0; greeting[1].into()];
        client.read_exact(&mut methods).await.unwrap();
        client.write_all(&[5, 0]).await.unwrap();
        let mut request = [0; 10];
        client.read_exact(&mut request).await.unwrap();
        let done = [5, 0, 0, 1, 0, 0, 0, 0, 0, 0];
        client.write_all(&done).await.unwrap();
        greet(client).await;
        request
    });
    let route = route(&format!("socks5h://{proxy}"));
    let line = route.dial().await.unwrap();
    assert_eq!(greeting(line).await, GREETING);
    // Version 5, connect, to an IPv4 address and port.
    assert_eq!(asked.await.unwrap(), [5, 1, 0, 1, 127, 0, 9, 9, 0, 9]);
}

/// The queue of connections is full, so the system drops further ones, like a network that drops
/// IPv6.
#[tokio::test(start_paused = true)]
async fn a_silent_ipv6_address_does_not_keep_from_the_ipv4_one() {
    let silent = TcpSocket::new_v6().unwrap();
    let any_port = SocketAddr::from((Ipv6Addr::LOCALHOST, 0));
    silent.bind(any_port).unwrap();
    let silent = silent.listen(0).unwrap();
    let six = silent.local_addr().unwrap();
    let _fills_the_queue = TcpStream::connect(six).await.unwrap();
    let (_listener, four) = listen().await;
    let resolver =
        tower::service_fn(
            move |_: Name| async move { Ok::<_, Infallible>([six, four].into_iter()) },
        );
    let begun = Instant::now();
    let target = Uri::from_static("http://two.test/");
    let mut connecting = std::pin::pin!(tcp(resolver, None).oneshot(target));
    let early = timeout(OTHER_FAMILY_AFTER / 2, &mut connecting).await;
    assert!(early.is_err(), "it was not silent");
    // Paused time would jump to the next timer while the socket connects. A blocking task prevents
    // that (`tokio::time::pause`, "Preventing auto-advance").
    let (_test_runs, test_ends) = std::sync::mpsc::sync_channel::<()>(0);
    tokio::task::spawn_blocking(move || test_ends.recv_timeout(Duration::from_mins(1)));
    advance(OTHER_FAMILY_AFTER / 2).await;
    let reached = connecting.await.unwrap().inner().peer_addr().unwrap();
    assert_eq!(reached.ip(), Ipv4Addr::LOCALHOST);
    assert_eq!(begun.elapsed(), OTHER_FAMILY_AFTER);
}
