//! Tests of the rule. Keys and tokens are put together here, so that this file is no finding.

use super::credentials_in;
use shared::crypto::SecretKey;
use shared::crypto::key_file::{self, KeyRole};
use submitter_core::input::Secret;

const RANDOM: &str = "q7Lw2Zr9Xc4Vb8Nm3Kj6Hg1Fd5Sa0PoIuYtR";

fn pem(label: &str, headers: &str) -> String {
    format!("-----BEGIN {label}-----\n{headers}{RANDOM}{RANDOM}\n-----END {label}-----\n")
}

#[test]
fn a_private_key_is_found_under_any_name() {
    let encrypted = "Proc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00FF\n\n";
    let in_json = serde_json::json!({ "private_key": pem("PRIVATE KEY", "") });
    for text in [
        pem("OPENSSH PRIVATE KEY", ""),
        pem("RSA PRIVATE KEY", encrypted),
        pem("PGP PRIVATE KEY BLOCK", "\n"),
        pem("CERTIFICATE", "").repeat(50) + &pem("EC PRIVATE KEY", ""),
        in_json.to_string(),
        "PuTTY-User-Key-File-3: ssh-ed25519\n".to_owned(),
        format!("# created: today\nAGE-SECRET-KEY-1{}\n", "Q".repeat(58)),
        key_file::write(KeyRole::Submitter, &SecretKey::from_seed(&[7; 32])),
    ] {
        for name in ["notes", "key.example"] {
            let found = credentials_in(name, text.as_bytes());
            assert_eq!(found, Some(Secret::PrivateKey), "{text}");
        }
    }
}

#[test]
fn a_binary_container_counts_only_with_a_private_key() {
    let bag = |kind: u8| {
        [
            b"0\x82..\x2a\x86\x48\x86\xf7\x0d\x01\x0c\x0a\x01",
            &[kind][..],
        ]
        .concat()
    };
    let java_key = b"\xfe\xed\xfe\xed..\x2b\x06\x01\x04\x01\x2a\x02\x11\x01\x01";
    let cases: [(&str, &[u8], bool); 10] = [
        ("site.p12", &bag(2), true),
        ("trusted.p12", &bag(3), false),
        ("release.jks", java_key, true),
        ("cacerts.jks", b"\xfe\xed\xfe\xed\0\0\0\x02", false),
        ("vault.kdbx", b"\x03\xd9\xa2\x9a\x67\xfb\x4b\xb5", true),
        ("site.der", b"\x30\x82\x04\xbd\x02\x01\x00\x30", true),
        ("ed25519.KEY", b"\x30\x2e\x02\x01\x00\x30\x05", true),
        ("cert.der", b"\x30\x82\x03\x0b\x30\x82\x01\xf3", false),
        ("aes.key", &[0xfa; 32], true),
        ("slides.key", b"PK\x03\x04\x14\0\0\0\xfa", false),
    ];
    for (name, head, is_key) in cases {
        let expected = is_key.then_some(Secret::PrivateKey);
        assert_eq!(credentials_in(name, head), expected, "{name}");
    }
}

#[test]
fn passwords_and_tokens_are_found_where_tools_keep_them() {
    for (path, text) in [
        ("proj/.env", "DEBUG=1\nDB_PASSWORD=hunter2\n"),
        (".env.local", "export API_KEY='made-up'"),
        ("prod.env", "DATABASE_URL=postgres://ann:pw@db/app"),
        (".env", "MAILER=@RANDOM"),
        (".env", "# OLD_PASSWORD=hunter2"),
        (".env", "\u{feff}P\0W\0D\0=\0a\0b\0"),
        (".Renviron", "GITHUB_TOKEN=abc"),
        (".netrc", "machine host login ann password hunter2"),
        (".pgpass", "db:5432:app:ann:hunter2"),
        (".npmrc", "//host/:_authToken=abc"),
        (".pypirc", "[index]\npassword = hunter2"),
        (".git-credentials", "https://ann:hunter2@host"),
        ("bare.git/config", "\turl = https://@RANDOM@host/a.git"),
        (".git/config", "\textraheader = AUTHORIZATION: basic YTpi"),
        (".aws/credentials", "aws_secret_access_key = a/b+c"),
        (".kube/config", "- user:\n    client-key-data: @RANDOM"),
        (
            ".docker/config.json",
            r#"{"a":{"auth":"YW5uOmh1bg=="},"auth":"@RANDOM"}"#,
        ),
        ("kaggle.json", r#"{"username":"ann","key":"@RANDOM"}"#),
        ("client_secret_1.json", r#"{"web": {"client_secret": "a"}}"#),
        (".streamlit/secrets.toml", "password = \"hunter2\""),
        ("config/master.key", "@RANDOM\n"),
        ("db_password.txt", "hunter2\n"),
        ("settings.py", "CLIENT = login('ghp_@RANDOM')"),
        ("admin", &format!("mh_{}", "0123456789abcdef".repeat(5))),
    ] {
        let text = text.replace("@RANDOM", RANDOM);
        let found = credentials_in(path, text.as_bytes());
        assert_eq!(found, Some(Secret::Password), "{path}: {text}");
    }
}

#[test]
fn ordinary_files_stop_nobody() {
    let manual = "-----BEGIN PRIVATE KEY-----\n...\n-----END PRIVATE KEY-----";
    for (path, text) in [
        ("site.pem", &*pem("CERTIFICATE", "")),
        ("site.key", &pem("PUBLIC KEY", "")),
        ("id_rsa.pub", "ssh-rsa @RANDOM@RANDOM ann@host"),
        ("public.key", "@RANDOM"),
        ("answers.key", "1 A\n2 C\n"),
        ("empty.key", ""),
        ("README.md", manual),
        ("README.md", &format!("TOKEN=ghp_{}", "x".repeat(36))),
        ("hub.py", "hf_hub_download_with_progress_and_many_retries()"),
        (".env.example", "DB_PASSWORD=hunter2\nKEY=@RANDOM"),
        ("secrets.sample.toml", "password = \"hunter2\""),
        (".env", "NODE_ENV=development\nSORT_KEY=name\nUSE_AUTH=1"),
        (".env", "PASSWORD=\nTOKEN=${TOKEN}\nSECRET=your-secret"),
        (".env", "PASSWORD_FILE=a.txt\nCOMMIT=@RANDOM\nPWD=/home"),
        (".env", "# password: ask the operator\nPUBLIC_KEY=@RANDOM"),
        (".envrc", "use flake\nexport PATH=$PWD/bin:$PATH"),
        (".env/lib/notes.txt", "PASSWORD=hunter2"),
        (".npmrc", "package-lock=false\n_authToken=${NPM_TOKEN}"),
        (
            ".git/config",
            "url = ssh://git@host/a\nsigningkey = @RANDOM",
        ),
        ("secrets.yaml", "password: {{ .Values.pw }}\nsecretName: db"),
        (
            "token.json",
            r#"{"pad_token": "[PAD]", "eos_token": "</s>"}"#,
        ),
        ("tokenizer.py", "token = 'the'\npassword = ask()"),
        ("keys.csv", "key,token\n@RANDOM,the\n"),
        ("credentials", "MD, PhD\n"),
    ] {
        let text = text.replace("@RANDOM", RANDOM);
        let found = credentials_in(path, text.as_bytes());
        assert_eq!(found, None, "{path}: {text}");
    }
}
