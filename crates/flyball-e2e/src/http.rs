//! Reads the admin endpoints of a process.

use std::io::{Read as _, Write as _};
use std::net::TcpStream;

/// The whole response to an HTTP request; HTTP/1.0, because it has no chunks.
pub fn get(address: &str, path: &str) -> String {
    let mut stream = TcpStream::connect(address).unwrap();
    write!(stream, "GET {path} HTTP/1.0\r\nhost: x\r\n\r\n").unwrap();
    let mut answer = String::new();
    stream.read_to_string(&mut answer).unwrap();
    answer
}
