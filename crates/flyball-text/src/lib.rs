//! Text for people: its layout on a screen, numbers and lists in words, and the commands that Flyball suggests.

pub mod command_line;
pub mod screen;
pub mod words;
