//! `--blobs` and the options of an S3 server, for `serve` and `storage`.

use crate::failure::usage;
use anyhow::Result;
use clap::Args;
use platform::remote::address::Address;
use server::blob_store::{Bucket, Credentials, Location};
use std::path::PathBuf;

const HEADING: &str = "Blob store";
/// The region that servers without regions expect (MinIO's documentation of `MINIO_SITE_REGION`).
const DEFAULT_REGION: &str = "us-east-1";

#[derive(Debug, Default, Args)]
pub(super) struct BlobArgs {
    /// Where to store inputs, outputs and modules larger than 64 KiB [default: with SQLite, a
    /// directory next to the database; with PostgreSQL, the database itself]
    #[arg(long, help_heading = HEADING, value_name = "DIR|s3://BUCKET[/PREFIX]")]
    blobs: Option<String>,
    /// File with the lines aws_access_key_id = … and aws_secret_access_key = …, or "instance" to
    /// ask the cloud's metadata service
    #[arg(long, help_heading = HEADING, value_name = "FILE|instance")]
    #[expect(clippy::doc_markdown, reason = "the comment is the text of the help")]
    s3_credentials: Option<PathBuf>,
    /// Address of the S3 server [default: Amazon's endpoint for the region]
    #[arg(long, help_heading = HEADING, value_name = "URL")]
    s3_endpoint: Option<Address>,
    /// Region of the bucket [default: us-east-1]
    #[arg(long, help_heading = HEADING, value_name = "NAME")]
    s3_region: Option<String>,
    /// PEM file with additional certificates to trust for the S3 server
    #[arg(long, help_heading = HEADING, value_name = "FILE")]
    s3_ca: Option<PathBuf>,
    /// Make this restored or copied server the owner of the blob store, then exit. The previous
    /// owner stops writing, and this server will delete blobs that are not in its database. Never
    /// use this when testing a restore
    #[arg(long, help_heading = HEADING)]
    pub(super) take_over_blobs: bool,
}

/// Reports that `--take-over-blobs` has handed these stores over.
pub(super) fn tell_taken_over(stores: &[Location]) {
    for store in stores {
        eprintln!("This server now owns the blob store {store}.");
    }
    eprintln!(
        "The handover is complete. Stop the former owner, and start this server without --take-over-blobs."
    );
}

impl BlobArgs {
    pub(super) fn location(&self) -> Result<Option<Location>> {
        let named = self.blobs.as_deref();
        if let Some(rest) = named.and_then(|named| named.strip_prefix("s3://")) {
            return self
                .bucket(rest)
                .map(|bucket| Some(Location::S3(Box::new(bucket))));
        }
        let given = [
            ("--s3-credentials", self.s3_credentials.is_some()),
            ("--s3-endpoint", self.s3_endpoint.is_some()),
            ("--s3-region", self.s3_region.is_some()),
            ("--s3-ca", self.s3_ca.is_some()),
        ];
        if let Some((flag, _)) = given.iter().find(|(_, is_given)| *is_given) {
            return Err(usage(format!("{flag} needs --blobs s3://BUCKET")));
        }
        match named {
            Some(named) if named.is_empty() || named.contains("://") => {
                Err(usage("--blobs is a folder, or s3://BUCKET[/PREFIX]"))
            }
            Some(folder) => Ok(Some(Location::Folder(std::path::absolute(folder)?))),
            None => Ok(None),
        }
    }

    fn bucket(&self, path: &str) -> Result<Bucket> {
        let (name, prefix) = path.split_once('/').unwrap_or((path, ""));
        // The name and the region become parts of a URL.
        let is_word = |text: &str| {
            let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b".-_".contains(&byte);
            !text.is_empty() && text.bytes().all(is_allowed)
        };
        if !is_word(name) {
            return Err(usage(
                "--blobs needs a bucket name after s3://; give the server with --s3-endpoint, and the keys with --s3-credentials",
            ));
        }
        let region = self.s3_region.as_deref().unwrap_or(DEFAULT_REGION);
        if !is_word(region) {
            return Err(usage("--s3-region is a name such as eu-central-1"));
        }
        let credentials = match &self.s3_credentials {
            Some(word) if word.as_os_str() == "instance" => Credentials::Instance,
            Some(file) => Credentials::File(file.clone()),
            None => {
                return Err(usage(
                    "--blobs s3://… needs --s3-credentials: a FILE with the keys, or \"instance\" for those of this machine in a cloud",
                ));
            }
        };
        Ok(Bucket {
            name: name.to_owned(),
            prefix: prefix.trim_matches('/').to_owned(),
            endpoint: self.s3_endpoint.clone(),
            region: region.to_owned(),
            credentials,
            ca: self.s3_ca.clone(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn location(blobs: &str, credentials: Option<&str>) -> Result<Option<Location>, String> {
        let args = BlobArgs {
            blobs: Some(blobs.to_owned()),
            s3_credentials: credentials.map(PathBuf::from),
            ..BlobArgs::default()
        };
        args.location().map_err(|error| error.to_string())
    }

    #[test]
    fn the_metadata_service_is_asked_only_by_name() {
        let credentials = |named| match location("s3://b/p/", named) {
            Ok(Some(Location::S3(bucket))) => Ok((bucket.prefix, bucket.credentials)),
            other => Err(format!("{other:?}")),
        };
        let prefix = || "p".to_owned();
        assert_eq!(
            credentials(Some("instance")),
            Ok((prefix(), Credentials::Instance))
        );
        assert_eq!(
            credentials(Some("./instance")),
            Ok((prefix(), Credentials::File("./instance".into())))
        );
        let refusal = credentials(None).unwrap_err();
        assert!(refusal.contains("needs --s3-credentials"), "{refusal}");
    }

    #[test]
    fn what_is_no_folder_and_no_bucket_is_refused() {
        for bad in ["", "gs://b", "https://h/b", "s3://", "s3://key:secret@b"] {
            assert!(
                location(bad, bad.starts_with("s3").then_some("keys")).is_err(),
                "{bad}"
            );
        }
        let unused = location("/blobs", Some("keys")).unwrap_err();
        assert_eq!(unused, "--s3-credentials needs --blobs s3://BUCKET");
    }
}
