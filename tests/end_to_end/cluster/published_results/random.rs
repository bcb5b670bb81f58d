//! Random series of changes to the chain `data`, `large`, `count`. After each change, `source result`
//! equals `program run` on the newest data, or says that it is behind.

use super::{MAX, SUM, publish, run, start, submit_function, until_current};
use shared::ids::Digest;
use tests::cluster::Cluster;

/// The second step counts the lines that the first one has let through.
const COUNT: &str = "const reduce = lines => lines.length;";

#[derive(Debug, Clone, Copy)]
enum Change {
    Publish,
    /// Data of which no function lets a line through.
    PublishSmall,
    Empty,
    /// Data on which a task fails.
    Fail,
    /// More chunks than a run may have tasks.
    Outgrow,
    Cancel,
    ReplaceMap,
    ReplaceReduce,
}

#[derive(Debug, Clone, Copy)]
struct Function {
    /// Smallest number that `map` lets through.
    least: u8,
    reduce: &'static str,
}

impl Function {
    fn code(self) -> String {
        let Self { least, reduce } = self;
        format!("const map = line => JSON.parse(line) >= {least} ? [line] : []; {reduce}")
    }
}

struct Chain {
    cluster: Cluster,
    data: String,
    /// Whether a run over `data` can succeed.
    is_runnable: bool,
    function: Function,
    /// Functions that were replaced since the chain was last up to date. After a cancel, one of
    /// them may be the last that has published.
    earlier: Vec<Function>,
    /// Standing jobs of the first step that are not cancelled.
    open: Vec<String>,
}

impl Chain {
    fn start() -> Self {
        let mut chain = Self {
            cluster: start(),
            data: String::new(),
            is_runnable: true,
            function: Function {
                least: 10,
                reduce: SUM,
            },
            earlier: Vec::new(),
            open: Vec::new(),
        };
        chain.publish("20\n200\n".to_owned(), true);
        chain.replace(chain.function);
        until_current(&chain.cluster, "large");
        let code = format!("const map = line => line; {COUNT}");
        let _ = submit_function(
            &chain.cluster,
            &code,
            "--source large --publish count --most-tasks 4",
        );
        until_current(&chain.cluster, "count");
        chain
    }

    fn publish(&mut self, data: String, is_runnable: bool) {
        publish(&self.cluster, &data);
        (self.data, self.is_runnable) = (data, is_runnable);
    }

    fn replace(&mut self, function: Function) {
        self.earlier
            .push(std::mem::replace(&mut self.function, function));
        let most = self.data.lines().count().max(4);
        let options = format!("--source data --publish large --most-tasks {most}");
        let posted = submit_function(&self.cluster, &function.code(), &options);
        self.open.push(posted.text().trim().to_owned());
    }

    fn apply(&mut self, change: Change, [a, b]: [u8; 2]) {
        let Function { least, reduce } = self.function;
        match change {
            Change::Publish => self.publish(format!("{a}\n50\n{b}\n300\n"), true),
            Change::PublishSmall => self.publish(format!("{}\n", a % 10), true),
            Change::Empty => self.publish(String::new(), true),
            Change::Fail => self.publish(format!("10000000{a:03}\nno number\n"), false),
            Change::Outgrow => self.publish("1000000000\n".repeat(5), false),
            Change::Cancel => {
                for id in self.open.drain(..) {
                    let _ = run(&self.cluster, &format!("standing cancel {id}"));
                }
            }
            Change::ReplaceMap => self.replace(Function {
                least: 110 - least,
                reduce,
            }),
            Change::ReplaceReduce => {
                let reduce = if reduce == SUM { MAX } else { SUM };
                self.replace(Function { least, reduce });
            }
        }
    }

    /// What `program run` prints for the newest data.
    fn local(&self, function: Function) -> Vec<u8> {
        let user = &self.cluster.user;
        user.file("local.js", function.code());
        // `program run` takes no empty input. No function lets the 0 through.
        user.file("local.txt", format!("0\n{}", self.data));
        let line = "program run --function local.js --input local.txt --engine wasmi";
        user.run(&line.split(' ').collect::<Vec<_>>())
            .ended(0)
            .stdout
    }

    /// Compares each result that comes without a warning. Returns their number.
    fn compare(&self) -> usize {
        let mut functions = vec![self.function];
        if self.open.is_empty() {
            functions.extend(&self.earlier);
        }
        let mut compared = 0;
        for (name, reduce) in [("large", None), ("count", Some(COUNT))] {
            let ran = run(
                &self.cluster,
                &format!("source result {name} --engine wasmi"),
            );
            if ran.stderr.contains(" is behind ") {
                continue;
            }
            let is_right = functions.iter().any(|function| {
                let reduce = reduce.unwrap_or(function.reduce);
                self.local(Function {
                    reduce,
                    ..*function
                }) == ran.stdout
            });
            assert!(
                is_right,
                "{name} of {:?} by {functions:?}: {ran:?}",
                self.data
            );
            compared += 1;
        }
        compared
    }
}

/// Applies every kind of change, in an order that follows from the seed.
fn play(seed: u8) {
    use Change::{Cancel, Empty, Fail, Outgrow, Publish, PublishSmall, ReplaceMap, ReplaceReduce};
    let changes = [
        Publish,
        Publish,
        PublishSmall,
        Empty,
        Fail,
        Outgrow,
        Cancel,
        ReplaceMap,
        ReplaceReduce,
    ];
    let random = (0..=u8::MAX).map(|step| Digest::of(&[seed, step]).0);
    let mut series: Vec<_> = random.zip(changes).collect();
    series.sort_by_key(|(random, _)| *random);
    let mut chain = Chain::start();
    for ([.., a, b, pace], change) in series {
        println!("seed {seed}: {change:?}");
        chain.apply(change, [a, b]);
        chain.compare();
        // Some changes come while the runs for the last one go on.
        if chain.is_runnable && !chain.open.is_empty() && pace % 4 > 0 {
            chain.cluster.until("the chain catches up", |cluster| {
                until_current(cluster, "count");
                (chain.compare() == 2).then_some(())
            });
            chain.earlier.clear();
        }
    }
}

#[test]
fn after_any_changes_a_result_is_that_of_the_newest_data_or_says_that_it_is_behind() {
    // One series, as each starts about a hundred commands.
    play(tests::seed().to_le_bytes()[0]);
}
