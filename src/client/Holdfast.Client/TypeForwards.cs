using System.Runtime.CompilerServices;
using Holdfast.Client;

// Applications compiled against earlier releases look for this type in this assembly.
[assembly: TypeForwardedTo(typeof(Endpoint))]
