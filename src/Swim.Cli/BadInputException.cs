namespace Swim.Cli;

/// <summary>Thrown when the command line, or a file that it names, is invalid. The message tells the user how to correct it.</summary>
public sealed class BadInputException(string message) : Exception(message);
