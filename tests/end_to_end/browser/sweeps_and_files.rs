//! Sweeps, files and heavy work on the submit page, which makes the jobs of the command line.

use std::fs;
use std::process::Command;
use tests::browser::Browser;
use tests::cluster::Cluster;

const PRODUCT: &str = "const mapRow = row => ({ product: `${row.rate * row.seed}` });";
const GREETING: &str = "const fs = require('fs');
const read = name => fs.readFileSync(name, 'utf8');
const gif = 'GIF89a\\x01\\0\\x01\\0\\0\\0\\0,\\0\\0\\0\\0\\x01\\0\\x01\\0\\0\\x02\\x02D\\x01\\0;';
const draw = () => fs.writeFileSync('out/dot.txt', gif, 'latin1');
const map = line => (draw(), fs.writeFileSync('out/ü.txt', read('data/deep/hello') + line), line);
const reduce = lines => lines.join(read('comma.txt'));";

fn cluster() -> Cluster {
    let mut cluster = Cluster::start(&[]);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    cluster.until_results_are_shared();
    cluster
}

fn writes_function(cluster: &Cluster, function: &str) -> Browser {
    cluster.user.file("function.js", function);
    let browser = Browser::start_at(&format!("{}/jobs/new", cluster.url()));
    browser.press("Your own function");
    browser.until_text("#task-count", "task");
    browser.fill("#function", function);
    browser
}

/// The options of the command that the page shows, after the address.
fn shown_options(browser: &Browser) -> Vec<String> {
    browser.opens_until_text("#submit-line", "manyhands job submit --url");
    let line = browser.text("#submit-line").unwrap();
    let words = line.split_whitespace().filter(|word| *word != "\\");
    words.skip(5).map(str::to_owned).collect()
}

/// Runs that command with the browser's key. Only a job with the same tasks reuses all results.
fn assert_command_reuses(cluster: &Cluster, browser: &Browser, options: &[String], said: &str) {
    let key = browser.key_file();
    let mut words = vec![
        "job",
        "submit",
        "--engine",
        "wasmi",
        "--key",
        key.to_str().unwrap(),
    ];
    words.extend(options.iter().map(String::as_str));
    let stderr = cluster.run(&words).ended(0).stderr;
    assert!(stderr.contains(said), "{stderr}");
}

#[test]
fn a_sweep_on_the_page_is_that_of_the_command_line_and_gives_a_table() {
    let cluster = cluster();
    let browser = writes_function(&cluster, PRODUCT);
    browser.press("Parameters");
    browser.fill("#sweep", "seed");
    browser.until_text("#tasks", "Write a name and its values");
    browser.fill("#sweep", "seed=1..3");
    browser.upload(
        "#sweep-file",
        &cluster
            .user
            .file("rates.csv", "\u{feff}rate\r\n\"10\"\r\n\"7\"\r\n"),
    );
    browser.until_text("#task-count", "4 tasks");
    browser.until_text("#local-time", "This computer alone is faster");
    browser.until_text("#job-time", "Ready in");
    browser.assert_is_in_order_in_both_languages("submit-sweep");
    let options = shown_options(&browser);
    let job = browser.agrees_and_submits();
    let table = "seed\trate\tproduct\n1\t10\t10\n1\t7\t7\n2\t10\t20\n2\t7\t14\n";
    assert_eq!(browser.result_as(&job, "tsv"), table.as_bytes());
    browser.until_text("#preview thead", "product");
    assert!(!browser.has("#equal-runs, .downloads #download-files"));
    // Only the workbook shows that the quoted rate and the product are texts.
    browser.click("#download-xlsx");
    let rows = tests::spreadsheet::rows(&browser.downloaded_result(&job, "xlsx"));
    assert_eq!(rows[..2], ["'seed'|'rate'|'product'", "1|'10'|'10'"]);
    assert_command_reuses(&cluster, &browser, &options, "4 of 4 results were there");
}

#[test]
fn tasks_and_reduce_read_the_files_of_the_form_and_the_page_gives_a_zip() {
    let cluster = cluster();
    let at = |path: &str| cluster.user.home().join(path);
    for (path, text) in [
        ("in/b", "Bob\n"),
        ("in/late/a", "Ann\n"),
        ("data/deep/hello", "Hello "),
        ("data/.env", "A=1"),
        ("data/.DS_Store", "x"),
        ("comma.txt", ", "),
    ] {
        fs::create_dir_all(at(path).parent().unwrap()).unwrap();
        cluster.user.file(path, text);
    }
    let browser = writes_function(&cluster, GREETING);
    browser.press("Files");
    browser.upload("#folder", &at("in"));
    browser.click("#more-files summary");
    browser.upload("#task-files", &at("comma.txt"));
    browser.click("#output-files");
    browser.upload("#task-folder", &at("data"));
    browser.until_text("#more-files .chosen-file + .chosen-file", "data");
    browser.until_text("#tried", "It works");
    browser.reload();
    browser.until_text("#task-count", "2 tasks");
    browser.until_text("#tried-files", "ü.txt");
    browser.until_text("#tried", "It works");
    browser.assert_is_in_order_in_both_languages("submit-files");
    let options = shown_options(&browser);
    let job = browser.agrees_and_submits();
    browser.until_text("#preview", "Bob, Ann");
    assert_command_reuses(&cluster, &browser, &options, "2 of 2 results were there");

    browser.reload();
    browser.until_text("#preview", "Bob, Ann");
    browser.until_text("#download-files.primary", "6 files");
    browser.until_text("#result-files", "Hello Ann");
    browser.until_text("#result-files", "from in/late/a");
    assert_eq!(browser.count("#result-files li"), 4, "without stdout");
    // The bytes make it a picture, whatever its name is.
    browser.until_count("#result-files img", 2);
    browser.assert_state_is_in_order("job-files-en");
    browser.click("#download-files");
    let zip = browser.downloaded(&format!("result-{}.zip", &job[..8]));
    let unzip = Command::new("python3")
        .args(["-m", "zipfile", "-e"])
        .args([zip, at("unzipped")])
        .status();
    assert!(unzip.unwrap().success());
    for (path, text) in [
        ("in/b/ü.txt", "Hello Bob"),
        ("in/late/a/ü.txt", "Hello Ann"),
        ("in/b/stdout", "Bob\n"),
    ] {
        for folder in ["unzipped", "results"] {
            assert_eq!(fs::read_to_string(at(folder).join(path)).expect(path), text);
        }
    }
    browser.click("#duplicate");
    browser.until_text("#task-count", "2 tasks");
    assert_eq!(shown_options(&browser), options);
}

#[test]
fn the_pages_warn_of_lost_files_and_equal_runs() {
    let cluster = cluster();
    let function = "const mapRow = row => (require('fs').writeFileSync('plot.svg', ''), 343);";
    let browser = writes_function(&cluster, function);
    browser.press("Parameters");
    browser.fill("#sweep", "run=0..3\nof=a.jpg");
    browser.until_text("#task-count", "3 tasks");
    browser.until_text("#lost-files", "plot.svg");
    browser.until_text("#tried", "the result may be wrong");
    browser.assert_state_is_in_order("submit-lost-files-en");
    let job = browser.agrees_and_submits();
    browser.until_text("#equal-runs", "differ only in “run”");
    browser.assert_state_is_in_order("job-equal-runs-en");
    browser.click("#download-files");
    let zip = fs::read(browser.downloaded(&format!("result-{}.zip", &job[..8]))).unwrap();
    let is_named_as_text = String::from_utf8_lossy(&zip).contains("run=0,of=a.jpg.txt");
    assert!(is_named_as_text, "printed text poses as a picture");
}

#[test]
fn heavy_work_over_a_range_is_cut_on_the_page_as_on_the_command_line() {
    let cluster = Cluster::start(&[]);
    let heavy = "const map = n => { let sum = 0; for (let i = n < 9000 ? 1e5 : 1e6; i--;) sum += i % n; return sum };";
    let browser = writes_function(&cluster, heavy);
    browser.press("Numbers");
    browser.fill("#range-start", "1");
    browser.fill("#range-end", "50000");
    browser.until_text("#sized", "split into smaller tasks");
    let on_page = cluster.job_of(&browser.agrees_and_submits(), &browser.key_file());
    let job = cluster.submit(&["--function", "function.js", "--range", "1..50000"]);
    assert!(on_page.task_count > 1);
    let [on_page, posted] =
        [on_page, cluster.job(&job)].map(|view| shared::job::read_job(&view.job).unwrap());
    // The later numbers have smaller tasks, so the job lists them.
    assert_eq!(posted.input, shared::job::Input::Chunks);
    assert_eq!(
        (on_page.input_root, on_page.args),
        (posted.input_root, posted.args)
    );
    browser.close();

    let other = Browser::start();
    other.open_job(&format!("{}/jobs/{job}", cluster.url()), &cluster.user);
    other.click("#duplicate");
    other.until_has("#range-end");
    assert_eq!(
        ["#range-start", "#range-end"].map(|css| other.value(css)),
        ["1", "50000"]
    );
}

#[test]
fn heavy_work_that_may_need_its_numbers_together_waits_for_a_size_of_tasks() {
    let cluster = Cluster::start(&[]);
    let browser = writes_function(&cluster, crate::cli::wrong_values::ENDLESS_TASK);
    browser.opens_all_details();
    browser.fill("#limit-fuel", "4000000000");
    browser.press("Numbers");
    browser.fill("#range-start", "1");
    browser.fill("#range-end", "4");
    browser.until_text("main", "Set the size of tasks yourself");
    browser.assert_state_is_in_order("submit-unchecked-cut");

    browser.fill("#range-chunk", "2");
    browser.until_text("#task-count", "2 tasks");
    let job = browser.agrees_and_submits();
    assert_eq!(cluster.job_of(&job, &browser.key_file()).task_count, 2);
}
