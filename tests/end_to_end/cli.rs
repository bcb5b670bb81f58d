//! Tests of the command line as a user meets it: the real binary, its messages, files and exit
//! codes.

mod alone;
mod backup;
mod bad_input;
mod call;
mod certificates;
mod coordinators;
mod failures;
pub(crate) mod fake;
mod following;
mod formats;
mod help;
mod ids;
mod input_files;
mod inspect;
mod keys;
mod ledger;
mod machine_code;
mod messages;
mod offline;
pub(crate) mod opening;
mod outputs;
mod own_function;
mod policies;
mod program_run;
mod public;
mod reuse;
mod serving;
mod shown_sources;
mod signals;
mod signed;
mod source_result;
mod sources;
mod standing;
mod untidy_input;
mod volunteer;
