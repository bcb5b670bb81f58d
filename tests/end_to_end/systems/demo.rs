//! The first ten minutes: `manyhands demo` from the installed wheel in an empty home folder, then
//! one click, and the folders of `examples/`.

use super::installed::package;
use crate::python::client::succeeds;
use std::fs;
use std::io::{BufRead as _, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use tests::browser::Browser;
use tests::command_line::CommandLine;
use tests::python_program::with_pip;
use tests::running::Running;

/// A user who has installed the wheel, and started the demo.
struct Newcomer {
    user: CommandLine,
    demo: Running,
    url: String,
}

impl Newcomer {
    fn start() -> Self {
        let mut user = CommandLine::default();
        let environment = user.home().join("hands");
        succeeds(with_pip("python3").args(["-m", "venv"]).arg(&environment));
        let mut pip = with_pip(environment.join("bin/pip"));
        succeeds(pip.arg("install").arg(package(".whl")));
        // Node.js finds it from the folders of the examples, which are below the home.
        let mut npm = Command::new("npm");
        npm.args(["install", "--no-audit", "--no-fund", "--prefix"]);
        succeeds(npm.arg(user.home()).arg(package(".tgz")));
        user.use_binary(Some(environment.join("bin/manyhands")));

        let log = user.home().join("demo.log");
        let mut command = user.command(&["demo", "--port", "0"]);
        // The wheel must be enough. The "browser" only notes what it is to open.
        let browser = user.file("browser", "#!/bin/sh\necho \"$1\" > opened\n");
        succeeds(Command::new("chmod").arg("+x").arg(&browser));
        command.env("PATH", "/nowhere").env("BROWSER", browser);
        command.stdout(Stdio::piped());
        let mut process = command
            .stderr(fs::File::create(&log).unwrap())
            .spawn()
            .unwrap();
        let mut lines = BufReader::new(process.stdout.take().unwrap()).lines();
        let demo = Running::new(process, log);
        let url = lines
            .next()
            .unwrap_or_else(|| panic!("{}", demo.messages()))
            .unwrap();
        Self { user, demo, url }
    }

    /// Runs the commands of an example's README in a copy of its folder.
    fn assert_example_works(&self, example: &Path) {
        let folder = self.user.home().join(example.file_name().unwrap());
        succeeds(Command::new("cp").arg("-R").arg(example).arg(&folder));
        let readme = fs::read_to_string(folder.join("README.md")).unwrap();
        let blocks = |label: &str| -> String {
            let blocks = readme.split("```").skip(1).step_by(2);
            blocks
                .filter_map(|block| block.strip_prefix(label))
                .collect()
        };
        let script = format!(". ../hands/bin/activate\n{}", blocks("sh\n"));
        let mut shell = with_pip("sh");
        shell.args(["-ec", &script]).current_dir(folder);
        shell.env("MANYHANDS_URL", &self.url);
        shell.env("MANYHANDS_DATA", self.user.data());
        let printed = succeeds(&mut shell)
            .replace("\r\n", "\n")
            .replace('\u{feff}', "");
        assert_eq!(printed, blocks("text\n"), "{}", example.display());
    }
}

fn examples() -> Vec<PathBuf> {
    let entries = fs::read_dir(tests::workspace().join("examples")).unwrap();
    let paths = entries.map(|entry| entry.unwrap().path());
    paths.filter(|path| path.is_dir()).collect()
}

#[test]
fn one_command_and_one_click_draw_a_tile_and_every_example_works() {
    let newcomer = Newcomer::start();
    let browser = Browser::start_at(&newcomer.url);
    browser.until_text("#public-job", "A sample picture");
    browser.until_text("#public-job", "0 of 64 parts done");
    browser.click("#start");
    browser.until_a_task_is_verified();
    browser.until_has("#public-job[data-done]:not([data-done='0'])");
    browser.until("Python is published", |_| {
        let messages = newcomer.demo.messages();
        assert!(!messages.contains("not available"), "{messages}");
        messages
            .contains("Python functions are ready")
            .then_some(())
    });
    assert_eq!(newcomer.user.read_text("opened").trim(), newcomer.url);
    browser.close();

    let examples = examples();
    assert_eq!(examples.len(), 9);
    for example in examples {
        newcomer.assert_example_works(&example);
    }
    newcomer.demo.interrupt(0);
}
