using System.Diagnostics;

namespace Swim.Node.Platform;

/// <summary>
/// A child process together with all its descendants. The owner must eventually call either <see cref="Kill"/> or <see cref="Release"/>.
/// </summary>
internal interface IRunningProgram
{
    /// <summary>The program's own process. The owner disposes of it.</summary>
    Process Process { get; }

    /// <summary>Asks the program's own process to exit.</summary>
    void Terminate();

    /// <summary>Kills the program and all its descendants. Any thread can call this, more than once.</summary>
    void Kill();

    /// <summary>
    /// Stops tracking the descendants of a program that has exited by itself. They keep running, because that is how programs start
    /// services.
    /// </summary>
    void Release();
}
