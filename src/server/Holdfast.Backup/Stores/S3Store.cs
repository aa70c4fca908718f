using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;

namespace Holdfast.Backup.Stores;

/// <summary>
/// Backups in an S3-compatible store. Credentials, the region and the address of a store other than Amazon's come from where AWS' own tools
/// take them, such as <c>AWS_ACCESS_KEY_ID</c>, <c>AWS_REGION</c> and <c>AWS_ENDPOINT_URL_S3</c>.
/// </summary>
internal sealed class S3Store(string bucket, string prefix, StoreTimeouts timeouts, HttpClientFactory? http = null) : IBackupStore
{
    /// <summary>All requests are idempotent, and one lost reply shouldn't end a copy that has run for hours.</summary>
    private const int MaxTimeouts = 2;
    private const int MaxAttempts = 6;

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    private readonly string _before = prefix.Length == 0 ? "" : prefix + "/";
    private readonly S3Clients _clients = new(bucket, prefix.Length == 0 ? "" : prefix + "/", http);

    /// <inheritdoc/>
    public string Place { get; } = $"s3://{bucket}/{prefix}".TrimEnd('/');

    /// <inheritdoc/>
    [SuppressMessage("Security", "CA5351", Justification = "S3 defines the header; manifests use SHA-256.")]
    public Task WriteAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellation)
    {
        // An abandoned attempt may outlive the caller's buffer.
        byte[] bytes = content.ToArray();

        // Buckets with Object Lock require a checksum, and this is the one that all stores know.
        string md5 = Convert.ToBase64String(MD5.HashData(bytes));
        return RunAsync(async (client, deadline) =>
        {
            deadline.AllowFor(bytes.Length);
            using var stream = new MemoryStream(bytes, writable: false);
            var request = new PutObjectRequest
            {
                BucketName = bucket,
                Key = _before + name,
                InputStream = stream,
                MD5Digest = md5,
                UseChunkEncoding = false,
            };
            return await client.PutObjectAsync(request, deadline.Token);
        }, cancellation);
    }

    /// <inheritdoc/>
    public Task<byte[]?> ReadAsync(string name, CancellationToken cancellation) => RunAsync(async (client, deadline) =>
    {
        try
        {
            using GetObjectResponse found = await client.GetObjectAsync(bucket, _before + name, deadline.Token);
            int length = (int)Math.Max(0, found.ContentLength);
            deadline.AllowFor(length);
            using var content = new MemoryStream(length);
            await found.ResponseStream.CopyToAsync(content, deadline.Token);
            return content.Length == content.Capacity ? content.GetBuffer() : content.ToArray();
        }
        catch (AmazonS3Exception missing) when (missing.ErrorCode == "NoSuchKey")
        {
            return null;
        }
    }, cancellation);

    /// <inheritdoc/>
    public async IAsyncEnumerable<StoredFile> ListFilesAsync(
        string folder, string after, [EnumeratorCancellation] CancellationToken cancellation)
    {
        string? start = after.Length == 0 ? null : _before + after;
        var request = new ListObjectsV2Request { BucketName = bucket, Prefix = _before + folder, StartAfter = start };
        bool more;
        do
        {
            ListObjectsV2Response page =
                await RunAsync((client, deadline) => client.ListObjectsV2Async(request, deadline.Token), cancellation);

            // Web consoles and sync tools mark folders with empty objects whose names end in a slash.
            foreach (S3Object found in (page.S3Objects ?? []).Where(static found => !found.Key.EndsWith('/')))
            {
                yield return new StoredFile(found.Key[_before.Length..], found.Size ?? 0, found.LastModified?.Ticks ?? 0);
            }

            request.ContinuationToken = page.NextContinuationToken;
            more = page.IsTruncated == true;
        }
        while (more);
    }

    /// <inheritdoc/>
    public Task DeleteAsync(string name, CancellationToken cancellation) =>
        RunAsync((client, deadline) => client.DeleteObjectAsync(bucket, _before + name, deadline.Token), cancellation);

    private static bool IsBrokenTransfer(Exception? failure) =>
        failure is IOException or AmazonUnmarshallingException || (failure is not null && IsBrokenTransfer(failure.InnerException));

    private async Task<T> RunAsync<T>(Func<AmazonS3Client, StoreDeadline, Task<T>> request, CancellationToken cancellation)
    {
        // The SDK retries errors, but neither a request that gets no reply nor a reply that breaks off.
        for (int attempt = 1, timedOut = 0; ; attempt++)
        {
            try
            {
                return await timeouts.RunAsync(
                    deadline => _clients.RunAsync(client => request(client, deadline), deadline.Token), cancellation);
            }
            catch (TimeoutException) when (timedOut + 1 < MaxTimeouts)
            {
                timedOut++;
            }
            catch (Exception failure) when (attempt < MaxAttempts && IsBrokenTransfer(failure) && !cancellation.IsCancellationRequested)
            {
                await Task.Delay(RetryPause * attempt, cancellation);
            }
            catch (Exception failure) when (!cancellation.IsCancellationRequested)
            {
                // Each credential source fails with its own exception types.
                _clients.Reset();
                throw new BackupStoreException($"can't use {Place}: {failure.Message}", failure);
            }
        }
    }
}
