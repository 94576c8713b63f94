package io.millrace.cli;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/** Collects the texts of source files in which the program or its manual can propose a command. */
final class AdviceTexts {
    /** Stands for a part of a text that the program computes. */
    static final String COMPUTED = "\u2042";

    private static final Pattern JAVA_FORMAT = Pattern.compile("\\{}|%[,\\d$]*[sd]");
    private static final Pattern SCRIPT_VARIABLE = Pattern.compile("\\$\\{[^}]*}|\\{\\{[^}]*}}|\\$\\w+");
    private static final Pattern CODE = Pattern.compile("(?ms)^ *```(\\w*)\\n(.*?)^ *```|`[^`\\n]+`");

    private AdviceTexts() {}

    /** @param isReference whether the text explains commands, and may therefore name one in quotes without its arguments */
    record Text(Path file, String text, boolean isReference) {}

    /** Returns each string literal, or the whole concatenation of which it is a part. */
    static List<Text> ofJava(List<Path> files) throws IOException {
        List<Text> texts = new ArrayList<>();
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager sources = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            var task = (JavacTask) compiler.getTask(
                    null, sources, null, List.of("-proc:none"), null, sources.getJavaFileObjectsFromPaths(files));
            for (CompilationUnitTree unit : task.parse()) {
                boolean describesKeys = String.valueOf(unit.getPackageName()).endsWith(".config.keys");
                new Strings(Path.of(unit.getSourceFile().getName()), texts).scan(unit, describesKeys);
            }
        }
        return texts;
    }

    /** The parameter tells whether a node belongs to the help of a command or of a configuration key. */
    private static final class Strings extends TreeScanner<@Nullable Void, Boolean> {
        private final Path file;
        private final List<Text> texts;

        Strings(Path file, List<Text> texts) {
            this.file = file;
            this.texts = texts;
        }

        @Override
        public @Nullable Void visitAnnotation(AnnotationTree node, Boolean isHelp) {
            return super.visitAnnotation(node, true);
        }

        @Override
        public @Nullable Void visitVariable(VariableTree node, Boolean isHelp) {
            return super.visitVariable(node, isHelp || node.getName().contentEquals("HELP"));
        }

        @Override
        public @Nullable Void visitLiteral(LiteralTree node, Boolean isHelp) {
            add(node, isHelp);
            return null;
        }

        @Override
        public @Nullable Void visitBinary(BinaryTree node, Boolean isHelp) {
            if (node.getKind() != Tree.Kind.PLUS) {
                return super.visitBinary(node, isHelp);
            }
            add(node, isHelp);
            return null;
        }

        private void add(ExpressionTree node, boolean isHelp) {
            texts.add(new Text(file, JAVA_FORMAT.matcher(flatten(node, isHelp)).replaceAll(COMPUTED), isHelp));
        }

        private String flatten(ExpressionTree node, boolean isHelp) {
            if (node instanceof LiteralTree literal) {
                return String.valueOf(literal.getValue());
            }
            if (node instanceof BinaryTree sum && sum.getKind() == Tree.Kind.PLUS) {
                return flatten(sum.getLeftOperand(), isHelp) + flatten(sum.getRightOperand(), isHelp);
            }
            scan(node, isHelp);
            return COMPUTED;
        }
    }

    /** Returns the lines of a script or of a YAML file, without comments. */
    static List<Text> ofScript(Path file) throws IOException {
        return Files.readAllLines(file).stream()
                .filter(line -> !line.strip().matches("(#|//|/?\\*).*"))
                .map(line -> new Text(file, SCRIPT_VARIABLE.matcher(line).replaceAll(COMPUTED), false))
                .toList();
    }

    /** Returns the shell blocks and the inline code of a page. */
    static List<Text> ofMarkdown(Path file) throws IOException {
        List<Text> texts = new ArrayList<>();
        for (Matcher code = CODE.matcher(Files.readString(file)); code.find(); ) {
            if (code.group(1) == null || code.group(1).equals("sh")) {
                String text = code.group(1) == null ? code.group().replace("\\|", "|") : code.group(2);
                texts.add(new Text(file, SCRIPT_VARIABLE.matcher(text).replaceAll(COMPUTED), true));
            }
        }
        return texts;
    }
}
