//! A relay on this machine that makes a server seem far away.

use anyhow::Result;
use std::net::{Ipv4Addr, SocketAddr};
use std::time::Duration;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::runtime::Runtime;
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep, sleep_until};

/// Bytes of one read, and the number of reads that can be on their way in one direction.
const PIECE_BYTES: usize = 64 << 10;
const PIECES: usize = 1024;

/// It relays until it is dropped.
#[derive(Debug)]
pub(super) struct Distance {
    address: SocketAddr,
    /// Its own, because the measurement blocks its thread while commands run.
    runtime: Option<Runtime>,
}

impl Distance {
    pub(super) fn to(server: SocketAddr, round_trip: Duration) -> Result<Self> {
        let listener = std::net::TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
        listener.set_nonblocking(true)?;
        let address = listener.local_addr()?;

        let runtime = Runtime::new()?;
        runtime.spawn(async move {
            let listener = TcpListener::from_std(listener)?;
            while let Ok((client, _)) = listener.accept().await {
                tokio::spawn(relay(client, server, round_trip));
            }
            anyhow::Ok(())
        });
        Ok(Self {
            address,
            runtime: Some(runtime),
        })
    }

    pub(super) fn url(&self) -> String {
        format!("http://{}", self.address)
    }
}

impl Drop for Distance {
    fn drop(&mut self) {
        if let Some(runtime) = self.runtime.take() {
            runtime.shutdown_background();
        }
    }
}

async fn relay(client: TcpStream, server: SocketAddr, round_trip: Duration) -> Result<()> {
    // TCP's handshake.
    sleep(round_trip).await;
    let server = TcpStream::connect(server).await?;
    client.set_nodelay(true)?;
    server.set_nodelay(true)?;

    let (from_client, to_client) = client.into_split();
    let (from_server, to_server) = server.into_split();
    tokio::try_join!(
        delay(from_client, to_server, round_trip / 2),
        delay(from_server, to_client, round_trip / 2),
    )?;
    Ok(())
}

/// Passes each byte on after `time`, without holding up those behind it.
async fn delay(mut from: OwnedReadHalf, mut to: OwnedWriteHalf, time: Duration) -> Result<()> {
    let (sender, mut pieces) = mpsc::channel(PIECES);
    let reading = async move {
        loop {
            let mut piece = Vec::with_capacity(PIECE_BYTES);
            if from.read_buf(&mut piece).await? == 0 {
                return anyhow::Ok(());
            }
            sender.send((Instant::now() + time, piece)).await?;
        }
    };

    let writing = async move {
        while let Some((due, piece)) = pieces.recv().await {
            sleep_until(due).await;
            to.write_all(&piece).await?;
        }
        anyhow::Ok(())
    };
    tokio::try_join!(reading, writing)?;
    Ok(())
}
