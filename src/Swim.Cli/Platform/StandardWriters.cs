using System.Text;

namespace Swim.Cli.Platform;

/// <summary>Sets up standard output and error, before anything is written to them.</summary>
internal static class StandardWriters
{
    public static void Prepare()
    {
        var encoding = OperatingSystem.IsWindows() ? UseUnicode() : null;
        if (Console.IsErrorRedirected) Console.SetError(WriterOf(new LossyStream(Console.OpenStandardError()), encoding ?? Console.Error.Encoding));
    }

    // The code page of Windows would turn most letters of the world into question marks. Gives the encoding of files and pipes.
    private static UTF8Encoding UseUnicode()
    {
        var utf8 = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false);
        // Unlike UTF-8, this leaves the console's code page as it is for the programs after this one.
        Console.OutputEncoding = Encoding.Unicode;
        if (Console.IsOutputRedirected) Console.SetOut(WriterOf(Console.OpenStandardOutput(), utf8));
        return utf8;
    }

    private static StreamWriter WriterOf(Stream stream, Encoding encoding) => new(stream, encoding, bufferSize: -1) { AutoFlush = true };
}
