//! Single edits of files, and the texts that several of them give together.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use flyball_manifest::objects::Contents;
use flyball_manifest::{Node, yaml};
use serde_json::Value;

use super::Repository;
use super::key::Token;
use crate::options::Texts;

/// Changes a document. `None` if it has something else in the way, such as a list.
pub(super) type Change = Arc<dyn Fn(&mut Value) -> Option<()> + Send + Sync>;

#[derive(Clone)]
pub(super) enum Edit {
    /// Another number in place of one that is written.
    Number(Token, String),
    Document {
        file: PathBuf,
        /// Which object of the file it changes. `None` for a file with one document, or none.
        object: Option<usize>,
        change: Change,
    },
}

impl Edit {
    pub(super) fn file(&self) -> &Path {
        match self {
            Self::Number(token, _) => &token.file,
            Self::Document { file, .. } => file,
        }
    }
}

impl Repository {
    /// The texts with all these edits. Each document is rewritten once. The error has the positions of edits that can't be made together.
    pub(super) fn with_edits(&self, edits: &[&Edit]) -> Result<Texts, Vec<usize>> {
        let mut numbers = Vec::new();
        let mut documents = BTreeMap::<_, Vec<_>>::new();
        for (position, edit) in edits.iter().enumerate() {
            match edit {
                Edit::Number(token, number) => numbers.push((token, number.clone())),
                Edit::Document {
                    file,
                    object,
                    change,
                } => {
                    documents
                        .entry((file, *object))
                        .or_default()
                        .push((position, change));
                }
            }
        }

        let mut texts = self.with_numbers(numbers);
        for ((file, object), changes) in documents {
            let mut refused = None;
            let mut change = |value: &mut Value| {
                let failed = changes.iter().find(|(_, change)| change(value).is_none());
                refused = failed.map(|(position, _)| vec![*position]);
                refused.is_none().then_some(())
            };

            let old = self.text(file, &texts);
            let new = match object {
                Some(index) => with_object(&old, index, &mut change),
                None => with_document(&old, &mut change),
            };
            let all = || changes.iter().map(|(position, _)| *position).collect();
            texts.insert(
                file.clone(),
                new.ok_or_else(|| refused.unwrap_or_else(all))?.into(),
            );
        }
        Ok(texts)
    }
}

fn with_object(
    text: &str,
    index: usize,
    change: &mut dyn FnMut(&mut Value) -> Option<()>,
) -> Option<String> {
    let objects = Contents::read("", text.as_bytes()).objects;
    let object = objects.get(index)?;

    let mut wanted = object.value.clone();
    change(&mut wanted)?;
    object.rewritten(text, &wanted)
}

fn with_document(old: &str, change: &mut dyn FnMut(&mut Value) -> Option<()>) -> Option<String> {
    let (documents, contents) = Contents::documents("", old.as_bytes());
    if documents.len() > 1 || !contents.problems.is_empty() || !contents.notes.is_empty() {
        return None;
    }

    let mut wanted = documents.first().cloned().unwrap_or_default();
    change(&mut wanted)?;
    let text = match documents.first() {
        Some(_) => Node::rewrite(old.as_bytes(), &wanted).ok()?,
        None if old.is_empty() || old.ends_with('\n') => format!("{old}{}", yaml::write(&wanted)),
        None => format!("{old}\n{}", yaml::write(&wanted)),
    };

    // An alias can make the editor change more.
    (Contents::documents("", text.as_bytes()).0 == [wanted]).then_some(text)
}
