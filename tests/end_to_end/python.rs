//! Functions in Python, their packages, and the Python client.

pub(crate) mod client;
mod client_alone;
mod command_line;
mod engines;
mod functions;
mod packages;
mod private_data;
mod program;
mod sets;
