//! Prints every mutation site of the given Rust files, in the format that `../sites.ts` reads.

use proc_macro2::Span;
use quote::ToTokens;
use syn::visit::{self, Visit};
use syn::{spanned::Spanned, BinOp, Expr, Pat, Stmt};

struct Sites {
    file: String,
    function: String,
}

fn text(node: &impl ToTokens) -> String {
    node.to_token_stream().to_string().replace("\\\n", "").replace(['\n', '\t'], " ")
}

fn has_attribute(statement: &Stmt) -> bool {
    text(statement).starts_with('#')
}

/// A call or an assignment.
fn is_step(statement: &Stmt) -> bool {
    use Expr::*;
    let is_simple = match statement {
        Stmt::Expr(Call(_) | MethodCall(_) | Try(_) | Assign(_) | Binary(_), Some(_)) => true,
        Stmt::Local(local) => matches!(local.pat, Pat::Wild(_)),
        _ => false,
    };
    is_simple && !has_attribute(statement)
}

impl Sites {
    fn print(&self, operator: &str, at: Span, range: Span, swapped: &str) {
        let (Sites { file, function }, line) = (self, at.start().line);
        let std::ops::Range { start, end } = range.byte_range();
        println!("{file}\t{function}\t{line}\t{operator}\t{start}\t{end}\t{swapped}");
    }

    fn add(&self, operator: &str, node: &impl Spanned) {
        let span = node.span();
        self.print(operator, span, span, "");
    }

    fn condition(&self, condition: &Expr) {
        if !matches!(condition, Expr::Let(_)) {
            self.add("force-true", condition);
            self.add("force-false", condition);
        }
    }

    fn swaps(&self, steps: &[Stmt]) {
        for i in 1..steps.len() {
            if steps[i - 1..=i].iter().all(|one| matches!(one, Stmt::Expr(Expr::Assign(_), _))) {
                continue;
            }
            let mut texts: Vec<_> = steps.iter().map(text).collect();
            texts.swap(i - 1, i);
            let range = steps[0].span().join(steps[steps.len() - 1].span()).unwrap();
            self.print("swap", steps[i - 1].span(), range, &texts.join(" "));
        }
    }

    fn body(&mut self, signature: &syn::Signature, block: &syn::Block) {
        if signature.constness.is_none() {
            self.function = signature.ident.to_string();
            self.visit_block(block);
        }
    }
}

impl Visit<'_> for Sites {
    fn visit_item_mod(&mut self, module: &syn::ItemMod) {
        if !module.ident.to_string().starts_with("test") {
            visit::visit_item_mod(self, module);
        }
    }

    fn visit_item_fn(&mut self, function: &syn::ItemFn) {
        self.body(&function.sig, &function.block);
    }

    fn visit_impl_item_fn(&mut self, function: &syn::ImplItemFn) {
        self.body(&function.sig, &function.block);
    }

    fn visit_block(&mut self, block: &syn::Block) {
        block.stmts.split(|one| !is_step(one)).for_each(|steps| self.swaps(steps));
        for statement in block.stmts.iter().filter(|one| !has_attribute(one)) {
            match statement {
                _ if is_step(statement) => self.add("drop-statement", statement),
                Stmt::Expr(Expr::ForLoop(_), _) => self.add("drop-statement", statement),
                Stmt::Expr(Expr::Return(_) | Expr::Break(_) | Expr::Continue(_), _) => {
                    self.add("drop-jump", statement)
                }
                Stmt::Expr(Expr::MethodCall(call), None)
                    if call.method == "sync_all" || call.method == "sync_data" =>
                {
                    self.add("drop-sync", statement)
                }
                _ => {}
            }
            self.visit_stmt(statement);
        }
    }

    fn visit_expr_if(&mut self, branch: &syn::ExprIf) {
        self.condition(&branch.cond);
        visit::visit_expr_if(self, branch);
    }

    fn visit_arm(&mut self, arm: &syn::Arm) {
        if let Pat::Guard(guarded) = &arm.pat {
            self.condition(&guarded.guard);
        }
        visit::visit_arm(self, arm);
    }

    fn visit_expr_binary(&mut self, binary: &syn::ExprBinary) {
        for operand in [&binary.left, &binary.right] {
            match binary.op {
                BinOp::And(_) => self.add("force-true", operand),
                BinOp::Or(_) => self.add("force-false", operand),
                _ => {}
            }
        }
        visit::visit_expr_binary(self, binary);
    }
}

fn main() {
    for file in std::env::args().skip(1) {
        let source = std::fs::read_to_string(&file).expect("cannot read");
        let tree = syn::parse_file(&source).expect("cannot parse");
        Sites { file, function: String::new() }.visit_file(&tree);
    }
}
