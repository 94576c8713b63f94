package io.millrace.check;

import java.util.List;
import java.util.Set;

/**
 * A top-level test class with its nested classes, or a script, which has one method.
 *
 * @param module the directory of the module, relative to the root of the clone
 * @param name the qualified name of the class, or the file name of the script
 */
record TestClass(String module, String name, List<Method> methods) {
    static final String SCRIPTS = "tests/check/scripts";

    /**
     * A test method, with the tags and resource locks that it has itself or from its classes.
     *
     * @param id JUnit's unique id
     */
    record Method(String id, String name, Set<String> tags, Set<String> locks) {}

    static TestClass script(String name) {
        return new TestClass(SCRIPTS, name, List.of(new Method(name, name, Set.of(), Set.of())));
    }

    boolean isScript() {
        return module.equals(SCRIPTS);
    }

    String simpleName() {
        return name.substring(name.lastIndexOf('.') + 1);
    }

    /** Returns whether the pattern is the name of this class, with any number of its innermost packages. */
    boolean isNamed(String pattern) {
        return name.equals(pattern) || name.endsWith("." + pattern);
    }

    /** Returns whether the pattern is the name of this class, {@code #} and the name of the method. */
    boolean isNamed(String pattern, Method method) {
        String suffix = "#" + method.name();
        return pattern.endsWith(suffix) && isNamed(pattern.substring(0, pattern.length() - suffix.length()));
    }

    /** Returns whether the pattern names this class, one of its methods, or its module. */
    boolean isCoveredBy(String pattern) {
        return module.equals(pattern)
                || isNamed(pattern)
                || methods.stream().anyMatch(method -> isNamed(pattern, method));
    }

    /** Returns the class of a pattern that may name a method. */
    static String classOf(String pattern) {
        return pattern.split("#", -1)[0];
    }
}
