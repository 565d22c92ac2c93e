using Swim.Core.State;
using Swim.Node.Platform;

namespace Swim.Node.Disk;

/// <summary>
/// Converts the exceptions of .NET file operations to <c>DiskException</c>, or to <c>DiskFullException</c> if the disk is full.
/// </summary>
internal static class DiskErrors
{
    /// <summary>Runs an operation, and converts its exceptions. The description names the operation in the error message.</summary>
    public static T Translated<T>(string description, Func<T> operation)
    {
        try
        {
            return operation();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw Translate(description, error);
        }
    }

    /// <inheritdoc cref="Translated{T}"/>
    public static void Translated(string description, Action operation) => Translated(description, () =>
    {
        operation();
        return true;
    });

    /// <summary>Returns the disk exception that corresponds to <paramref name="error"/>.</summary>
    public static DiskException Translate(string description, Exception error)
    {
        return HostPlatform.Current.IsDiskFull(error)
            ? new DiskFullException($"{description}: No space left on device, or a quota is exhausted. Free some space.", error)
            : new DiskException($"{description}: {error.Message}", error);
    }
}
