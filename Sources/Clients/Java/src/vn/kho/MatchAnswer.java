package vn.kho;

/**
 * The answer of {@link Caller#matchAnswer}.
 *
 * @param isYes whether the record has the values
 * @param disclosure the id under which the disclosure log has the question
 */
public record MatchAnswer(boolean isYes, long disclosure) {}
