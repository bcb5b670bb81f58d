//! Somebody else's site, with one static page.

use std::io::{BufRead as _, BufReader, Write as _};
use std::net::{Ipv4Addr, TcpListener, TcpStream};

/// Serves the page at every path until the test's process ends, and returns the site's origin. That
/// has the host `localhost`, which browsers treat as another site than our servers' `127.0.0.1`.
pub fn serve(page: &str) -> String {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("a free port");
    let address = listener.local_addr();
    let port = address.expect("a bound socket has an address").port();

    let answer = format!(
        "HTTP/1.1 200 OK\r\nContent-Type: text/html; charset=utf-8\r\nContent-Length: {}\r\n\
         Connection: close\r\n\r\n{page}",
        page.len()
    );
    std::thread::spawn(move || {
        for client in listener.incoming().flatten() {
            let answer = answer.clone();
            // Browsers open connections in advance, and may never use them.
            std::thread::spawn(move || send(&client, &answer));
        }
    });
    format!("http://localhost:{port}")
}

fn send(mut client: &TcpStream, answer: &str) -> std::io::Result<()> {
    for line in BufReader::new(client).lines() {
        if line?.is_empty() {
            break;
        }
    }
    client.write_all(answer.as_bytes())
}
