//! Parses the library's source code into the paths, types and signatures that `tests/layering.rs`
//! checks.

use std::path::PathBuf;
use std::sync::LazyLock;
use std::{fmt, fs};

use proc_macro2::{TokenStream, TokenTree};
use syn::parse::{ParseStream, Parser};
use syn::visit::{self, Visit};
use syn::{ExprPath, Item, Signature, UseTree, Visibility};

/// The segments of a path, such as `["sim", "world", "World"]`.
pub(crate) type ItemPath = Vec<String>;

/// Every file of the library below `lib.rs`, without unit tests.
pub(crate) static LIBRARY: LazyLock<Vec<Module>> = LazyLock::new(|| {
    let mut modules = Vec::new();
    let mut pending = vec![PathBuf::from("src")];
    while let Some(file) = pending.pop() {
        let is_root = ["src/lib.rs", "src/main.rs"].iter().any(|root| file.ends_with(root));
        if file.is_dir() {
            pending.extend(fs::read_dir(file).unwrap().map(|entry| entry.unwrap().path()));
        } else if file.extension() == Some("rs".as_ref()) && !is_root {
            let stem = file.with_extension("");
            let path = stem.iter().skip(1).map(|name| name.to_str().unwrap());
            let code = fs::read_to_string(&file).unwrap();
            modules.push(Module::parse(path.filter(|name| *name != "mod"), &code));
        }
    }
    modules.retain(|module| !module.path.contains(&"tests".to_owned()));
    assert!(!modules.is_empty(), "found no source files");
    modules
});

/// One source file. It displays as its module path.
#[derive(Default)]
pub(crate) struct Module {
    pub(crate) path: ItemPath,
    pub(crate) public_types: Vec<String>,
    /// The `pub` and `pub(crate)` functions with a `Result<_, String>` in their signature.
    pub(crate) functions_with_string_errors: Vec<String>,
    /// Every path in the code as it is written, including those in imports and macro calls.
    paths: Vec<ItemPath>,
    /// The name and the path of each import.
    imports: Vec<(String, ItemPath)>,
}

impl Module {
    pub(crate) fn parse<'a>(path: impl Iterator<Item = &'a str>, code: &str) -> Self {
        let mut module = Self { path: path.map(str::to_owned).collect(), ..Self::default() };
        module.visit_file(&syn::parse_file(code).unwrap());
        module
    }

    /// Returns `true` if any path contains the segments of `api`, such as `std::fs`.
    pub(crate) fn uses(&self, api: &str) -> bool {
        let api: Vec<&str> = api.split("::").collect();
        self.paths.iter().flat_map(|path| path.windows(api.len())).any(|window| window == api)
    }

    /// Returns the absolute form of every path that starts with `crate` or `super`.
    pub(crate) fn crate_paths(&self) -> impl Iterator<Item = ItemPath> {
        self.paths
            .iter()
            .filter(|path| matches!(&*path[0], "crate" | "super"))
            .map(|path| self.absolute(path))
    }

    /// Returns two absolute paths for each import: the one that it creates, and the one that it
    /// refers to. In module `a`, `use crate::b::C` gives `(a::C, b::C)`.
    pub(crate) fn aliases(&self) -> impl Iterator<Item = (ItemPath, ItemPath)> {
        self.imports
            .iter()
            .cloned()
            .map(|(name, path)| (self.absolute(&[name]), self.absolute(&path)))
    }

    fn absolute(&self, path: &[String]) -> ItemPath {
        let mut absolute = self.path.clone();
        for segment in path {
            match segment.as_str() {
                "crate" => absolute.clear(),
                "super" => _ = absolute.pop(),
                "self" => {}
                _ => absolute.push(segment.clone()),
            }
        }
        absolute
    }

    fn add_imports(&mut self, prefix: &[String], tree: &UseTree) {
        let below = |ident: &syn::Ident| [prefix, &[ident.to_string()]].concat();
        let (name, path) = match tree {
            UseTree::Path(path) => return self.add_imports(&below(&path.ident), &path.tree),
            UseTree::Group(group) => {
                for tree in &group.items {
                    self.add_imports(prefix, tree);
                }
                return;
            }
            UseTree::Name(name) => (name.ident.to_string(), below(&name.ident)),
            UseTree::Rename(rename) => (rename.rename.to_string(), below(&rename.ident)),
            UseTree::Glob(_) => ("*".to_owned(), prefix.to_vec()),
        };
        self.paths.push(path.clone());
        if name != "self" {
            self.imports.push((name, path));
        }
    }

    fn add_function(&mut self, visibility: &Visibility, signature: &Signature) {
        let is_public = match visibility {
            Visibility::Public(_) => true,
            Visibility::Restricted(within) => within.path.is_ident("crate"),
            Visibility::Inherited => false,
        };
        let mut finder = StringErrorFinder { is_found: false };
        finder.visit_signature(signature);
        if is_public && finder.is_found {
            self.functions_with_string_errors.push(signature.ident.to_string());
        }
    }
}

impl Visit<'_> for Module {
    fn visit_item(&mut self, item: &Item) {
        match item {
            Item::Mod(module) if module.ident == "tests" => return,
            Item::Use(import) => self.add_imports(&[], &import.tree),
            Item::Fn(function) => self.add_function(&function.vis, &function.sig),
            Item::Struct(syn::ItemStruct { vis, ident, .. })
            | Item::Enum(syn::ItemEnum { vis, ident, .. })
            | Item::Trait(syn::ItemTrait { vis, ident, .. })
            | Item::Type(syn::ItemType { vis, ident, .. })
                if matches!(vis, Visibility::Public(_)) =>
            {
                self.public_types.push(ident.to_string());
            }
            _ => {}
        }
        visit::visit_item(self, item);
    }

    fn visit_impl_item_fn(&mut self, method: &syn::ImplItemFn) {
        self.add_function(&method.vis, &method.sig);
        visit::visit_impl_item_fn(self, method);
    }

    fn visit_path(&mut self, path: &syn::Path) {
        self.paths.push(path.segments.iter().map(|segment| segment.ident.to_string()).collect());
        visit::visit_path(self, path);
    }

    /// The arguments of a macro have no fixed grammar, so this visits whatever parses as a path.
    fn visit_token_stream(&mut self, tokens: &TokenStream) {
        let scan = |input: ParseStream<'_>| {
            while !input.is_empty() {
                if input.fork().parse::<ExprPath>().is_ok() {
                    self.visit_expr_path(&input.parse()?);
                } else if let TokenTree::Group(group) = input.parse()? {
                    self.visit_token_stream(&group.stream());
                }
            }
            Ok(())
        };
        scan.parse2(tokens.clone()).unwrap();
    }
}

impl fmt::Display for Module {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.path.join("::"))
    }
}

struct StringErrorFinder {
    is_found: bool,
}

impl Visit<'_> for StringErrorFinder {
    fn visit_path_segment(&mut self, segment: &syn::PathSegment) {
        if segment.ident == "Result"
            && let syn::PathArguments::AngleBracketed(generics) = &segment.arguments
            && let Some(syn::GenericArgument::Type(syn::Type::Path(error))) = generics.args.get(1)
        {
            self.is_found |= error.path.is_ident("String");
        }
        visit::visit_path_segment(self, segment);
    }
}
