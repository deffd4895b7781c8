package dev.zkensemble.launcher;

import java.util.Enumeration;
import java.util.regex.Pattern;
import org.apache.log4j.Appender;
import org.apache.log4j.Layout;
import org.apache.log4j.Logger;
import org.apache.log4j.PatternLayout;
import org.apache.log4j.spi.LoggingEvent;

/**
 * Replaces control characters in the log of ZooKeeper 3.7, so that a client's text cannot start a line. For later
 * releases, the operator's logback pattern does the same, but a log4j pattern cannot replace text.
 *
 * <p>Later releases lack log4j, so no other class may refer to this one, except by {@link Main#LOG4J_LAYOUT}.
 */
final class Log4jLayout extends Layout {
    private static final String CONTROL = "[\\x00-\\x08\\x0A-\\x1F\\x7F-\\x9F]";
    private static final Pattern IN_MESSAGE = Pattern.compile("(?!\\n\\z)" + CONTROL);
    private static final Pattern IN_STACK_TRACE = Pattern.compile("(?!\\n(\\t|Caused by: ))" + CONTROL);

    private final Layout pattern;

    private Log4jLayout(Layout pattern) {
        this.pattern = pattern;
    }

    static void install() {
        for (Enumeration<?> appenders = Logger.getRootLogger().getAllAppenders(); appenders.hasMoreElements(); ) {
            Appender appender = (Appender) appenders.nextElement();
            if (appender.getLayout() instanceof PatternLayout) {
                appender.setLayout(new Log4jLayout(appender.getLayout()));
            }
        }
    }

    @Override
    public String format(LoggingEvent event) {
        String line = IN_MESSAGE.matcher(pattern.format(event)).replaceAll(" ");
        String[] trace = event.getThrowableStrRep();
        return trace == null ? line : line + IN_STACK_TRACE.matcher(String.join("\n", trace)).replaceAll(" ") + "\n";
    }

    @Override
    public boolean ignoresThrowable() {
        return false;
    }

    @Override
    public void activateOptions() {}
}
