!> without_servers VENDOR_KEY LICENSE_FILE STORE: uses one license as a trial and as a file, installs it, and prints
!> what it gets.
program without_servers
  use lic, only: lic_client, lic_error, lic_feature, lic_ok, lic_seat
  implicit none(type, external)

  type(lic_client) :: clients(3)
  type(lic_seat) :: seats(4)
  type(lic_error) :: error
  type(lic_feature), allocatable :: listed(:)
  character(4096) :: key, path, store, text
  character(:), allocatable :: installed
  integer :: unit, length, i

  call get_command_argument(1, key)
  call get_command_argument(2, path)
  call get_command_argument(3, store)
  open (newunit=unit, file=path, access='stream', action='read')
  inquire (unit, size=length)
  text = ''
  read (unit) text(:length)
  close (unit)

  call clients(1)%open('acme', key, error, trial=text, license_store=store)
  call clients(2)%open('acme', key, error, trial=text, license_store=store, servers=path)
  call clients(3)%open('acme', key, error, trial=text, license_store=store, servers=path, local_licenses=.true.)
  do i = 1, size(seats)
    call clients(min(i, 3))%checkout('solve', seats(i), error)
    if (error%status == lic_ok) print '(a)', trim(seats(i)%source())
    if (error%status /= lic_ok) print '(a)', error%code
  end do
  call clients(3)%features(listed, error)
  print '(a, 1x, a, 1x, a)', listed(1)%feature, listed(1)%vendor_data, listed(1)%source_path
  if (.not. seats(1)%holds()) error stop 'the trial is not held'
  if (listed(1)%expires_at_ms == 0) error stop 'the trial has no end'
  call clients(2)%install(text, error)
  if (error%code /= 'LOCAL_LICENSES_DISABLED') error stop 'the license was not refused'
  call clients(3)%install(text, error, installed)
  call clients(3)%features(listed, error)
  print '(a)', installed, listed(1)%source_path

  do i = 1, size(seats)
    call seats(i)%checkin()
  end do
  do i = 1, size(clients)
    call clients(i)%close()
  end do
end program without_servers
