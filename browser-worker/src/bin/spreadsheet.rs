//! Entry point of the spreadsheet worker, which makes a workbook of a result.

fn main() {
    browser_worker::spreadsheet::start();
}
