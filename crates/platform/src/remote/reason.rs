//! Turns errors of network libraries into plain words that say what to do.

/// Parts of library messages, and what they mean.
const MEANINGS: [(&str, &str); 9] = [
    // rustls, when a server answers a TLS greeting with something else.
    (
        "InvalidContentType",
        "it does not speak https; try http:// instead",
    ),
    // hyper and tungstenite, when a TLS server answers a request in the clear, or closes at once.
    (
        "invalid HTTP version parsed",
        "it does not speak http; try https:// instead",
    ),
    // tungstenite, when the answer is HTTP/1.0.
    (
        "HTTP version must be 1.1 or higher",
        "another web server answers there, not a Manyhands coordinator",
    ),
    // webpki: a certificate of a CA is refused for a server.
    (
        "CaUsedAsEndEntity",
        "its certificate is that of a CA and cannot be a server's too: make one with basicConstraints CA:FALSE, or sign one with it",
    ),
    (
        "UnknownIssuer",
        "its certificate is signed by nobody who is trusted here: give the CA's certificate, or its own, with --ca",
    ),
    (
        "NotValidForName",
        "its certificate is for other names than the one in --url",
    ),
    // hyper-util, when a proxy answers CONNECT with 407, and with anything else but 200.
    (
        "proxy authorization required",
        "the proxy wants a name and a password: write them into its address, http://NAME:PASSWORD@HOST:PORT",
    ),
    (
        "tunnel error: unsuccessful",
        "the proxy does not connect there; add hosts that need no proxy to no_proxy",
    ),
    // tokio, when a connection is not answered.
    ("deadline has elapsed", "nobody answers there"),
];

/// The meaning of a library's message, or the message itself if it is not known.
pub fn in_plain_words(reason: &str) -> String {
    let known = MEANINGS.iter().find(|(said, _)| reason.contains(said));
    known.map_or_else(|| reason.to_owned(), |(_, means)| (*means).to_owned())
}
